// SPDX-License-Identifier: Apache-2.0
// Steps that send a request to the leader and wait for its effect: membership changes and transfers
// of leadership.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/time_scale.h"
#include "proxy/wire/utf8.h"

namespace run {
namespace {

using Nodes = std::vector<raft::NodeId>;
using Refusal = raft::Proposal::Refusal;

// The pause after a refusal, and between two looks for a leader.
constexpr scenario::Duration kAskPause{50'000};

// Repeats the request until it has taken effect, because a new leader may not know of a change that
// its predecessor accepted. If the change did survive, the new leader refuses the repeated request
// with `no_change`, and the step is done.
class LeaderRequest : public RunningStep {
 public:
  bool advance(RunContext& context) override {
    const bool late = context.now() >= deadline_;
    if (!resolved_ && (context.view().leader() || !needs_leader_ || late)) {
      resolved_ = true;
      resolve(context);
    }
    if ((accepted_ || no_change_left_) && is_under_way(context)) on_under_way(context);
    // A server may say that nothing is left to change before its status shows the change.
    const bool is_moot =
        no_change_left_ && !is_under_way(context) && (late || !is_view_behind(context));
    if (!over_ && resolved_ && (is_moot || is_done(context.view()))) {
      on_done(context);
      outcome = StepResult{true, expected(), observed(context.view()), Expectation::About::time};
      over_ = true;
    }
    if (!over_ && late && !has_its_nodes(context.view())) {
      end(impossible(expected(),
                     "a node that the step needs is down or cut off; " + observed(context.view())));
    }
    if (!over_ && late && accepted_ && !is_observable(context.view())) {
      end(impossible(expected(),
                     "the change was accepted, but the driver's status names no `voters`, so "
                     "squall cannot see it take effect"));
    }
    if (!over_ && late) fail(observed(context.view()));
    if (!over_ && unanswered_at_ && context.now() >= *unanswered_at_) {
      unanswered_at_.reset();
      on_unanswered(asked_, context);
    }
    if (!over_ && resolved_ && context.now() >= next_ask_) ask(context);
    return over_;
  }

  std::optional<raft::Time> wake_at() const override {
    return earlier(unanswered_at_, resolved_ ? std::min(deadline_, next_ask_) : deadline_);
  }

  void on_answer(raft::NodeId from, const node::Answer& answer, RunContext& context) override {
    // A leader may accept only when the change is committed, long after the request was repeated.
    const auto asked = configuration_when_asked_.find(answer.id);
    const bool is_late_yes = asked != configuration_when_asked_.end() &&
                             answer.refusal == Refusal::none && !accepted_ &&
                             context.wire() != nullptr;
    if ((answer.id != request_ && !is_late_yes) || !resolved_) return;
    unanswered_at_.reset();
    constexpr std::size_t kMaxQuotedBytes = 200;
    std::string words = answer.refusal == Refusal::none ? "accepted" : name_of(answer.refusal);
    if (!answer.text.empty())
      words = fmt::format("\"{}\"", squall::first_bytes(answer.text, kMaxQuotedBytes));
    last_answer_ = fmt::format("; {} answered: {}", node::node_name(from), words);
    if (answer.refusal == Refusal::none) {
      accepted_ = true;
      configuration_before_ = asked->second;
      on_accepted(context);
      return;
    }
    if (answer.refusal == Refusal::no_change) no_change_left_ = true;
    if (answer.refusal == Refusal::invalid) {
      StepResult refused = impossible(expected(), "the change is impossible" + last_answer_);
      refused.is_unsupported = context.wire() != nullptr;
      end(std::move(refused));
    }
    next_ask_ = context.now() + kAskPause;
  }

 protected:
  // If the request has not taken effect `answer_timeout` after it was sent, it is sent again.
  LeaderRequest(scenario::Duration timeout, scenario::Duration answer_timeout, bool may_fail,
                bool needs_leader, RunContext& context)
      : deadline_(context.now() + timeout),
        answer_timeout_(answer_timeout),
        may_fail_(may_fail),
        needs_leader_(needs_leader),
        next_ask_(context.now()) {}

  void fail(std::string detail) {
    end(StepResult{false, expected(), std::move(detail), Expectation::About::time,
                   /*needs_quorum=*/true});
  }
  void fail_without_target() { end(impossible(expected(), "the target matches no node")); }
  // A leader has accepted the request.
  bool accepted() const { return accepted_; }
  // The log index of the latest known configuration at the time when that leader was asked.
  raft::Index configuration_before() const { return configuration_before_; }

 private:
  virtual void resolve(RunContext& context) = 0;
  virtual void on_accepted(RunContext& /*context*/) {}
  virtual void on_asked(raft::NodeId /*leader*/, bool /*is_repeated*/, RunContext& /*context*/) {}
  // A leader that needs no other node for its answer would have given it by now.
  virtual void on_unanswered(raft::NodeId /*leader*/, RunContext& /*context*/) {}
  virtual void on_leaderless(RunContext& /*context*/) {}
  virtual bool is_under_way(RunContext& /*context*/) const { return false; }
  virtual void on_under_way(RunContext& /*context*/) {}
  virtual bool is_view_behind(const RunContext& /*context*/) const { return false; }
  virtual void on_done(RunContext& /*context*/) {}
  virtual node::ToNode request(std::uint64_t id) const = 0;
  virtual bool is_done(const ClusterView& view) const = 0;
  virtual bool is_observable(const ClusterView& /*view*/) const { return true; }
  virtual bool has_its_nodes(const ClusterView& view) const = 0;
  virtual std::string expected() const = 0;
  virtual std::string state(const ClusterView& view) const = 0;

  std::string observed(const ClusterView& view) const { return state(view) + last_answer_; }

  void end(StepResult failure) {
    over_ = true;
    if (!may_fail_) outcome = std::move(failure);
  }

  void ask(RunContext& context) {
    next_ask_ = context.now() + kAskPause;
    const std::optional<raft::NodeId> leader = context.view().leader();
    if (!leader && request_ != 0) on_leaderless(context);
    if (!leader) return;
    next_ask_ = context.now() + answer_timeout_;
    // With CheckQuorum, a leader that waits for the new node resigns after an election timeout.
    const raft::Duration election = context.scenario().cluster.settings.raft.election_timeout_min;
    if (election / 2 < answer_timeout_) unanswered_at_ = context.now() + election / 2;
    asked_ = *leader;
    if (!accepted_) on_asked(*leader, request_ != 0, context);
    request_ = context.new_id();
    configuration_when_asked_[request_] = context.view().configuration_index();
    context.send(*leader, request(request_));
  }

  raft::Time deadline_;
  scenario::Duration answer_timeout_;
  bool may_fail_;
  bool needs_leader_;
  bool resolved_ = false;
  bool over_ = false;
  raft::Time next_ask_;
  std::optional<raft::Time> unanswered_at_;
  raft::NodeId asked_;
  std::uint64_t request_ = 0;
  std::map<std::uint64_t, raft::Index> configuration_when_asked_;  // by request
  raft::Index configuration_before_;
  bool accepted_ = false;
  bool no_change_left_ = false;  // a leader answered `no_change`
  std::string last_answer_;
};

class RunningMembers final : public LeaderRequest {
 public:
  RunningMembers(const scenario::MembersStep& step, int number, RunContext& context)
      : LeaderRequest(step.timeout, scenario::Duration(500'000), step.may_fail,
                      needs_leader(step.nodes) || (step.replacing && needs_leader(*step.replacing)),
                      context),
        step_(step),
        number_(number) {}

 private:
  using Change = scenario::MembersStep::Change;

  void resolve(RunContext& context) override {
    const Nodes nodes = context.resolve(step_.nodes, number_);
    if (step_.replacing) removed_ = context.resolve(*step_.replacing, number_);
    if (nodes.empty() || (step_.replacing && removed_.empty())) return fail_without_target();
    switch (step_.change) {
      case Change::add:
      case Change::promote:
        voters_ = nodes;
        break;
      case Change::add_learner:
      case Change::demote:
        learners_ = nodes;
        break;
      case Change::remove:
        removed_ = nodes;
    }
    // A node that the same step adds is not removed.
    std::erase_if(removed_, [&](raft::NodeId node) {
      return step_.replacing && std::binary_search(nodes.begin(), nodes.end(), node);
    });
    for (const raft::NodeId node : removed_)
      context.joins().withdraw(node);
  }

  node::ToNode request(std::uint64_t id) const override {
    return node::ChangeMembers{id, voters_, learners_, removed_};
  }

  // Such a server may have to ask for its membership itself.
  void on_accepted(RunContext& context) override {
    if (!scenario::kind_of(context.scenario().cluster.settings).server().spec.setup_to_join.empty())
      start_added(context);
  }

  // A leader may answer only when the new server has caught up (dissertation, 4.2.1).
  // A driver that answers at once keeps the order that it relies on: first the change, then the
  // start.
  void on_asked(raft::NodeId leader, bool is_repeated, RunContext& context) override {
    const scenario::NodeKind& kind = scenario::kind_of(context.scenario().cluster.settings);
    if (is_repeated || kind.server().spec.has_client) await_call_from({leader}, context);
  }
  void on_unanswered(raft::NodeId leader, RunContext& context) override {
    await_call_from({leader}, context);
  }
  // Any node may have the change in its log, and then needs the vote of the new one.
  void on_leaderless(RunContext& context) override {
    await_call_from(context.view().configuration().voters, context);
  }

  void await_call_from(const Nodes& callers, RunContext& context) {
    if (scenario::kind_of(context.scenario().cluster.settings).speaks.starts_once_added &&
        std::exchange(awaited_callers_, callers) != callers)
      start_added(context, callers);
  }

  // A server that adds a voter as a learner first may call it a member from then on.
  bool is_under_way(RunContext& context) const override {
    const Nodes& learners = context.view().configuration().learners;
    const bool is_catching_up = std::ranges::find_first_of(voters_, learners) != voters_.end();
    return step_.wait && is_catching_up &&
           scenario::kind_of(context.scenario().cluster.settings).speaks.starts_once_added;
  }

  // It becomes a voter only once it has caught up.
  void on_under_way(RunContext& context) override { start_added(context); }

  void on_done(RunContext& context) override {
    const scenario::NodeKind& kind = scenario::kind_of(context.scenario().cluster.settings);
    if (kind.speaks.starts_once_added) start_added(context);
    // A status may show a change that is only accepted, and that may still be lost.
    if (!kind.server().stops_removed || !step_.wait) return;
    for (const raft::NodeId node : removed_) {
      if (context.view().configuration().contains(node)) continue;
      context.start_next_as(node, {.is_outsider = true});
      if (context.view().is_running(node))
        context.kill(node, raft::Duration{}, node::ProcessEnd::killed);
    }
  }

  void start_added(RunContext& context, const Nodes& if_called_by = {}) {
    if (has_started_added_) return;
    has_started_added_ = if_called_by.empty();
    Nodes added = voters_;
    added.insert(added.end(), learners_.begin(), learners_.end());
    std::set<raft::NodeId> members(added.begin(), added.end());
    for (const raft::NodeId member : context.view().configuration().members()) {
      if (!contains(removed_, member)) members.insert(member);
    }
    for (const raft::NodeId node : added)
      context.joins().ask(node, node::Join{{members.begin(), members.end()}, if_called_by});
  }

  bool is_observable(const ClusterView& view) const override { return view.sees_members(); }

  // A majority of the new voters must store the change.
  bool has_its_nodes(const ClusterView& view) const override {
    Nodes voters = voters_;
    for (const raft::NodeId node : view.configuration().voters) {
      if (!contains(voters_, node) && !contains(learners_, node) && !contains(removed_, node))
        voters.push_back(node);
    }
    return 2 * view.connected(voters).size() > voters.size();
  }

  bool is_done(const ClusterView& view) const override {
    if (!accepted()) return false;
    if (!step_.wait) return true;
    return view.configuration_index() > configuration_before() && has_change(view.configuration());
  }

  bool is_view_behind(const RunContext& context) const override {
    return step_.wait && scenario::offers(context.scenario(), scenario::can::kLeader) &&
           is_observable(context.view()) && !has_change(context.view().configuration());
  }

  bool has_change(const raft::Configuration& now) const {
    const auto all = [](const Nodes& nodes, const auto& holds) {
      return std::all_of(nodes.begin(), nodes.end(), holds);
    };
    const auto is_in = [](const Nodes& nodes) {
      return
          [&](raft::NodeId node) { return std::binary_search(nodes.begin(), nodes.end(), node); };
    };
    return !now.joint() && all(voters_, is_in(now.voters)) && all(learners_, is_in(now.learners)) &&
           all(removed_, [&](raft::NodeId node) { return !now.contains(node); });
  }

  std::string expected() const override {
    std::string text;
    const auto add = [&](const Nodes& nodes, const char* role) {
      if (nodes.empty()) return;
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", describe(nodes), role);
    };
    add(voters_, "as voter");
    add(learners_, "as learner");
    add(removed_, "removed");
    if (text.empty()) return fmt::format("{} matches a node", describe(step_.nodes));
    return fmt::format("membership change {} within {}: {}", step_.wait ? "committed" : "accepted",
                       scenario::duration_text(step_.timeout), text);
  }

  std::string state(const ClusterView& view) const override {
    return describe(view.configuration());
  }

  const scenario::MembersStep& step_;
  int number_;
  Nodes voters_;
  Nodes learners_;
  Nodes removed_;
  bool has_started_added_ = false;
  Nodes awaited_callers_;
};

// A server that ignores `election_timeout` keeps its own, however long the scenario's is.
scenario::Duration longest_transfer(const scenario::Scenario& scenario) {
  const scenario::Duration stated = scenario.cluster.settings.raft.election_timeout_max;
  const scenario::NodeKind& kind = scenario::kind_of(scenario.cluster.settings);
  if (has(kind, scenario::can::kElectionTimeout)) return stated;
  const unsigned time_scale = kind.time_scale.value_or(scenario::kMaxTimeScale);
  return std::min(stated, scenario::kUsualElectionTimeout * time_scale);
}

class RunningTransfer final : public LeaderRequest {
 public:
  // A leader aborts a transfer after an election timeout, so the step asks again after that time.
  RunningTransfer(const scenario::TransferStep& step, int number, RunContext& context)
      : LeaderRequest(step.timeout, longest_transfer(context.scenario()), step.may_fail,
                      needs_leader(step.to), context),
        step_(step),
        number_(number),
        knows_terms_(!scenario::offers(context.scenario(), scenario::can::kLeader)) {}

 private:
  void resolve(RunContext& context) override {
    const Nodes nodes = context.resolve(step_.to, number_);
    if (nodes.empty()) return fail_without_target();
    to_ = nodes.front();
    const auto& leaders = context.view().leaders();
    if (!leaders.empty()) before_ = leaders.rbegin()->first;
  }

  node::ToNode request(std::uint64_t id) const override {
    return node::TransferLeadership{id, to_};
  }

  bool has_its_nodes(const ClusterView& view) const override { return view.is_connected(to_); }

  bool is_done(const ClusterView& view) const override {
    const auto& leaders = view.leaders();
    return std::any_of(leaders.upper_bound(before_), leaders.end(),
                       [this](const auto& led) { return led.second == to_; });
  }

  std::string expected() const override {
    return fmt::format("{} leads a new term within {}",
                       to_ == raft::NodeId{} ? describe(step_.to) : node::node_name(to_),
                       scenario::duration_text(step_.timeout));
  }

  std::string state(const ClusterView& view) const override {
    const auto& leaders = view.leaders();
    if (leaders.empty()) return "no node has led";
    const auto& [term, node] = *leaders.rbegin();
    if (!knows_terms_) return node::node_name(node) + " leads";
    return fmt::format("{} leads term {}", node::node_name(node), term.value);
  }

  const scenario::TransferStep& step_;
  int number_;
  bool knows_terms_;  // those of a server are squall's own numbers (polled_roles.h)
  raft::NodeId to_;
  raft::Term before_;  // the highest term with a known leader when the step started
};

}  // namespace

Running begin(const scenario::MembersStep& step, int number, RunContext& context) {
  return std::make_unique<RunningMembers>(step, number, context);
}

Running begin(const scenario::TransferStep& step, int number, RunContext& context) {
  return std::make_unique<RunningTransfer>(step, number, context);
}

}  // namespace run
