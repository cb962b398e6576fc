// SPDX-License-Identifier: Apache-2.0
// The steps `agree` and `start`, which work like one() and Start() in the tests of the 6.5840 lab
// (config.go of the lab).
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/running_step.h"

namespace run {
namespace {

// How long an attempt waits for an accepted command to be applied.
constexpr scenario::Duration kApplyTimeout{2'000'000};
// How long an attempt waits for a node to accept or refuse a command.
constexpr scenario::Duration kAcceptTimeout{500'000};
// How many commands of `start` may wait for their answer at the same time.
constexpr std::size_t kMostUnanswered = 1'000;
constexpr scenario::Duration kTimeToAppend{40'000};
// The pause after all connected nodes have refused.
constexpr scenario::Duration kRetryInterval{50'000};

std::string put(const std::string& client, raft::NodeId to, RunContext& context,
                std::size_t bytes = 0) {
  std::string name;
  context.with_clients([&](ClientOutput& out) {
    name = context.submissions().put(client, to, context.now(), out, bytes);
  });
  return name;
}

// Only a read shows that a server has lost a command, and the next write to its key would hide
// that.
std::string key_to_agree_on(RunContext& context) {
  constexpr unsigned kKeys = 32;
  return context.wire() != nullptr ? fmt::format("agree{}", context.submissions().count() % kKeys)
                                   : "agree";
}

// A server that does not lead may pass a command on, where Raft itself would refuse it.
bool would_forward(raft::NodeId node, const RunContext& context) {
  return context.wire() != nullptr && !contains(context.view().leading(), node);
}

class RunningAgree final : public RunningStep {
 public:
  RunningAgree(const scenario::AgreeStep& step, RunContext& context)
      : step_(step), deadline_(context.now() + step.timeout) {}

  bool advance(RunContext& context) override {
    while (!outcome && done_ < step_.times) {
      const Progress progress =
          client_.empty() ? submit_to_next(context) : check_submission(context);
      if (progress == Progress::wait) {
        if (context.now() < deadline_) return false;
        fail(fmt::format("no agreement within {}{}{}", scenario::duration_text(step_.timeout),
                         last_failure_, applied_so_far(context)));
      }
    }
    if (outcome && outcome->needs_quorum && context.view().connected().size() < step_.nodes) {
      outcome->observed += fmt::format("; only {} connected",
                                       evidence::count(context.view().connected().size(), "node"));
      for (const raft::NodeId node : context.view().all()) {
        if (context.view().is_running(node)) continue;
        const bool has_refused = context.view().at(node).stopped_by == node::DiskExcuse::damage;
        outcome->observed += fmt::format("; n{} {}", node.value,
                                         has_refused ? "stopped on its damaged files" : "is down");
      }
      outcome->about = Expectation::About::scenario;
    }
    if (!outcome)
      outcome = StepResult{true, expected(),
                           fmt::format("the last command is at index {}", index_.value)};
    return true;
  }

  std::optional<raft::Time> wake_at() const override { return std::min(wake_at_, deadline_); }

 private:
  enum class Progress { wait, proceed };

  // Offers the command to one connected node after the other, starting with the known leader.
  Progress submit_to_next(RunContext& context) {
    if (context.now() < retry_at_) {
      wake_at_ = retry_at_;
      return Progress::wait;
    }
    if (to_ask_.empty()) {
      to_ask_ = context.view().connected();
      std::erase_if(to_ask_, [&](raft::NodeId node) { return would_forward(node, context); });
      const auto leader = std::find(to_ask_.begin(), to_ask_.end(),
                                    context.view().leader().value_or(raft::NodeId{}));
      if (leader != to_ask_.end()) std::rotate(to_ask_.begin(), leader, to_ask_.end());
      std::reverse(to_ask_.begin(), to_ask_.end());  // pop_back() returns the leader first
    }
    if (to_ask_.empty()) return retry_later(context);
    const raft::NodeId node = to_ask_.back();
    to_ask_.pop_back();
    client_ = put(key_to_agree_on(context), node, context, step_.value_bytes);
    attempt_deadline_ = context.now() + context.scaled(kAcceptTimeout);
    accepted_ = false;
    return Progress::proceed;
  }

  Progress retry_later(RunContext& context) {
    retry_at_ = context.now() + kRetryInterval;
    return Progress::proceed;
  }

  Progress check_submission(RunContext& context) {
    const Submission& submission = context.submissions().at(client_);
    // On a server, only a leader gets the command.
    if (!accepted_ && (submission.accepted || submission.applied_at || context.wire())) {
      accepted_ = true;
      attempt_deadline_ = context.now() + context.scaled(kApplyTimeout);
    }
    if (!accepted_ && (submission.error || context.now() >= attempt_deadline_)) {
      client_.clear();  // the node is no leader or did not answer
      return to_ask_.empty() ? retry_later(context) : Progress::proceed;
    }
    if (submission.applied_at && context.view().applied_by(*submission.applied_at) >= step_.nodes)
      return agreed(*submission.applied_at, context);
    if (accepted_ && (submission.error || context.now() >= attempt_deadline_))
      return on_failed_attempt(submission, context);
    wake_at_ = attempt_deadline_;
    return Progress::wait;
  }

  Progress agreed(raft::Index index, RunContext& context) {
    const std::optional<raft::Index> wanted = wanted_index();
    index_ = index;
    if (wanted && index != *wanted) {
      fail(fmt::format("the command is at index {}", index.value), /*needs_quorum=*/false);
      return Progress::proceed;
    }
    ++done_;
    client_.clear();
    to_ask_.clear();
    deadline_ = context.now() + step_.timeout;
    return Progress::proceed;
  }

  Progress on_failed_attempt(const Submission& submission, RunContext& context) {
    const std::string detail =
        submission.error
            ? fmt::format("{} answered: {}", node::node_name(submission.to),
                          hides_reason(*submission.error, context.scenario())
                              ? "refused"
                              : node::name_of(*submission.error))
            : fmt::format(
                  "{} of {} nodes applied it within {}",
                  submission.applied_at ? context.view().applied_by(*submission.applied_at) : 0,
                  step_.nodes, scenario::duration_text(context.scaled(kApplyTimeout)));
    last_failure_ = "; last attempt: " + detail;
    // A server may refuse clients for a moment after its election, and has then accepted nothing.
    const bool was_refused =
        context.wire() && submission.error && node::is_certain(*submission.error);
    if (!step_.retry && !was_refused) fail(detail + applied_so_far(context));
    client_.clear();
    to_ask_.clear();
    return retry_later(context);
  }

  std::optional<raft::Index> wanted_index() const {
    if (!step_.log_index) return std::nullopt;
    return *step_.log_index + done_;
  }

  std::string expected() const {
    std::string text =
        step_.nodes == 1 ? "1 node applies" : fmt::format("{} nodes apply", step_.nodes);
    if (step_.times > 1) {
      text += fmt::format(" command {} of {}", std::min(done_ + 1, step_.times), step_.times);
    } else {
      text += " a command";
    }
    if (wanted_index() && done_ < step_.times) {
      text += fmt::format(" at index {}", wanted_index()->value);
    }
    return text;
  }

  void fail(std::string observed, bool needs_quorum = true) {
    outcome =
        StepResult{false, expected(), std::move(observed), Expectation::About::time, needs_quorum};
  }

  const scenario::AgreeStep& step_;
  unsigned done_ = 0;
  raft::Index index_;    // of the last command that enough nodes applied
  raft::Time deadline_;  // of the current command
  std::vector<raft::NodeId> to_ask_;
  raft::Time retry_at_{};
  std::string client_;  // the client of the current attempt, or empty
  bool accepted_ = false;
  raft::Time attempt_deadline_{};
  raft::Time wake_at_{};
  std::string last_failure_;
};

class RunningStart final : public RunningStep {
 public:
  RunningStart(const scenario::StartStep& step, int number, RunContext& context)
      : step_(step), number_(number), leader_deadline_(context.now() + context.leader_patience()) {}

  bool advance(RunContext& context) override {
    if (!fired_) {
      if (needs_leader(step_.target) && !context.view().leader() &&
          context.now() < leader_deadline_) {
        return false;
      }
      fired_ = true;
      choose_nodes(context);
    }
    if (outcome) return true;
    submit(context);
    if (!step_.wait && clients_.size() == commands()) return true;
    if (!context.wire() && settled_ < commands() && context.now() < answers_due_) return false;
    if (context.now() < appended_at_) return false;
    evaluate(context);
    if (step_.as.empty()) return true;
    save_accepted(context);
    // Later steps judge the answers.
    if (!step_.accepted && step_.log_index.empty()) outcome.reset();
    return true;
  }

  std::optional<raft::Time> wake_at() const override {
    if (!fired_) return leader_deadline_;
    return appended_at_ == raft::Time{} ? answers_due_ : appended_at_;
  }

 private:
  // Nodes that are down or paused cannot answer, so they get no command.
  void choose_nodes(RunContext& context) {
    nodes_ = context.resolve(step_.target, number_);
    std::vector<raft::NodeId> silent = nodes_;
    std::erase_if(silent, [&](raft::NodeId node) { return answers(node, context); });
    std::erase_if(nodes_, [&](raft::NodeId node) { return !answers(node, context); });
    if ((nodes_.empty() && (step_.as.empty() || step_.accepted)) ||
        (step_.accepted && !silent.empty())) {
      outcome = impossible(expected(), silent.empty()
                                           ? describe(step_.target) + " matches no node"
                                           : describe(silent) + " cannot answer: down or paused");
    }
    if (outcome || context.wire() == nullptr) return;
    const bool has_follower =
        std::erase_if(nodes_, [&](raft::NodeId node) { return would_forward(node, context); }) > 0;
    if (has_follower && step_.accepted == true)
      outcome = impossible(expected(), "it does not lead");
    // A leader that is cut off may send none of them, so the step cannot wait for that.
    appended_at_ = context.now() + kTimeToAppend + kTimeToAppend / 100 * step_.count;
  }

  static bool answers(raft::NodeId node, const RunContext& context) {
    return context.view().is_running(node) && context.view().at(node).ready &&
           !context.faults().is_paused(node);
  }

  std::size_t commands() const { return nodes_.size() * step_.count; }

  // A few at a time, so that the run can be interrupted and ends at its time limit.
  void submit(RunContext& context) {
    for (; settled_ < clients_.size(); ++settled_) {
      const Submission& submission = context.submissions().at(clients_[settled_]);
      if (!submission.is_answered() && answers(submission.to, context)) break;
    }
    while (clients_.size() <
           (context.wire() ? commands() : std::min(commands(), settled_ + kMostUnanswered))) {
      clients_.push_back(put("start", nodes_[clients_.size() / step_.count], context));
      answers_due_ = context.now() + context.scaled(kApplyTimeout);
    }
  }

  void evaluate(RunContext& context) {
    outcome = StepResult{true, expected(), {}, Expectation::About::time};
    for (std::size_t i = 0; i < clients_.size(); ++i) {
      const Submission& submission = context.submissions().at(clients_[i]);
      const auto index = index_of(submission);
      const bool is_accepted = was_accepted(submission, context);
      if (i < 3) {
        const std::string answer = index ? fmt::format("accepted it at index {}", index->value)
                                   : is_accepted ? "has taken one, but sent no entry yet"
                                   : submission.is_answered() ? "refused it"
                                                              : "did not answer";
        const std::string told = fmt::format("{} {}", node::node_name(submission.to), answer);
        if (!outcome->observed.ends_with(told)) outcome->observed += (i == 0 ? "" : ", ") + told;
      }
      const bool is_answered = is_accepted || submission.is_answered();
      if (step_.accepted && (!is_answered || is_accepted != *step_.accepted)) {
        outcome->met = false;
        const bool ended = !submission.is_answered() && !answers(submission.to, context);
        // A server may refuse clients for a moment after its election.
        if (ended || context.wire()) outcome->about = Expectation::About::scenario;
      }
      const bool is_first = i % step_.count == 0;
      if (is_first && index && !step_.log_index.empty()) {
        outcome->met = outcome->met && std::find(step_.log_index.begin(), step_.log_index.end(),
                                                 *index) != step_.log_index.end();
      }
    }
  }

  void save_accepted(RunContext& context) const {
    std::vector<raft::NodeId> last;
    std::vector<std::string> accepted;
    for (const std::string& client : clients_) {
      const Submission& submission = context.submissions().at(client);
      if (!was_accepted(submission, context)) continue;
      accepted.push_back(client);
      if (context.view().is_connected(submission.to)) last = {submission.to};
    }
    context.remember(step_.as, last);
    context.mark(step_.as).commands = std::move(accepted);
  }

  // Only a server that leads gets a command. It says nothing unless it commits or refuses it.
  static bool was_accepted(const Submission& submission, const RunContext& context) {
    if (context.wire() == nullptr) return index_of(submission).has_value();
    return submission.accepted || !submission.error || !node::is_certain(*submission.error);
  }

  static std::optional<raft::Index> index_of(const Submission& submission) {
    if (submission.accepted) return submission.accepted->log_index;
    return submission.applied_at;
  }

  std::string expected() const {
    std::string text =
        fmt::format("{} {} submitted to {}", step_.count, evidence::plural(step_.count, "command"),
                    describe(step_.target));
    if (step_.accepted) text += *step_.accepted ? ", accepted" : ", refused";
    for (std::size_t i = 0; i < step_.log_index.size(); ++i) {
      text += fmt::format("{}{}", i == 0 ? " at index " : " or ", step_.log_index[i].value);
    }
    return text;
  }

  const scenario::StartStep& step_;
  int number_;
  raft::Time leader_deadline_;
  bool fired_ = false;
  std::vector<raft::NodeId> nodes_;   // that get the commands
  std::vector<std::string> clients_;  // one for each command so far, node after node
  std::size_t settled_ = 0;           // the first so many have their answer, or will get none
  raft::Time answers_due_{};
  raft::Time appended_at_{};  // by a server, presumably
};

}  // namespace

Running begin(const scenario::AgreeStep& step, int, RunContext& context) {
  std::vector<Running> clients;
  for (unsigned i = 0; i < step.parallel; ++i)
    clients.push_back(std::make_unique<RunningAgree>(step, context));
  return begin_together(std::move(clients));
}

Running begin(const scenario::StartStep& step, int number, RunContext& context) {
  return std::make_unique<RunningStart>(step, number, context);
}

}  // namespace run
