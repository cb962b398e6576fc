// SPDX-License-Identifier: Apache-2.0
// The end of a run, after the last step. Unless the scenario sets `converge: false`, all members
// must reach the same state.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/run/conditions/conditions.h"
#include "orchestrator/run/election_time.h"
#include "orchestrator/run/steps/catching_up.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds.h"

namespace run {
namespace {

// Clients draw their keys evenly, so the first ones are a fair sample. The digests of the members'
// states cover all keys.
constexpr std::size_t kMostFinalReads = 1'000;

// A client that retries until the finish itself times out.
class Caller {
 public:
  Caller(const char* name, const RunContext& context)
      : client_({.name = name,
                 .nodes = context.view().size(),
                 .request_timeout =
                     context.scenario().workload.value_or(scenario::WorkloadSpec{}).request_timeout,
                 .give_up_after = context.scenario().finish.timeout,
                 .seed = context.scenario().seed,
                 .sessions = scenario::offers(context.scenario(), "sessions"),
                 .numbers_attempts = scenario::numbers_attempts(context.scenario())}),
        sessions_(scenario::offers(context.scenario(), "sessions")) {}

  bool idle() const { return client_.idle(); }
  raft::Time wake_at() const { return client_.wake_at().value_or(raft::Time::max()); }
  // The outcome of the latest operation, if it is over and took effect.
  const std::optional<evidence::Operation>& ok() const { return ok_; }

  // A node has served an operation after this client had given it up.
  bool was_answered_late() const { return answered_late_; }

  void invoke(const node::Operation& operation, RunContext& context) {
    act(context, [&](ClientOutput& out) { client_.invoke(operation, context.now(), out); });
  }
  void prefer(raft::NodeId node) { client_.prefer(node); }
  void wake(RunContext& context) {
    if (context.now() < wake_at()) return;
    act(context, [&](ClientOutput& out) { client_.on_wake(context.now(), out); });
  }
  void on_reply(raft::NodeId from, const node::ClientReply& reply, RunContext& context) {
    if (reply.client != client_.name()) return;
    // Without sessions a write gets one attempt, so that must last long enough for this kind.
    const bool served = std::holds_alternative<node::OpResult>(reply.outcome);
    if (!sessions_ && served && !ok_ && client_.is_outdated(reply)) {
      answered_late_ = true;
      client_.double_timeout();
    }
    act(context, [&](ClientOutput& out) { client_.on_reply(from, reply, context.now(), out); });
  }
  void give_up(RunContext& context) {
    act(context, [&](ClientOutput& out) { client_.give_up(context.now(), out); });
  }

 private:
  template <class Act>
  void act(RunContext& context, Act&& action) {
    context.with_clients([&](ClientOutput& out) {
      action(out);
      if (out.history.empty()) return;
      ok_.reset();
      if (out.history.back().phase == evidence::Operation::Phase::ok) ok_ = out.history.back();
    });
  }

  Client client_;
  bool sessions_;
  bool answered_late_ = false;
  std::optional<evidence::Operation> ok_;
};

// A removed server may never learn that its removal is committed. Without PreVote and leader
// stickiness it then deposes each leader, so nothing that takes longer than a term is owed.
std::optional<raft::NodeId> disturbing_outsider(const RunContext& context) {
  const ClusterView& view = context.view();
  for (const raft::NodeId node : view.all()) {
    const raft::Settings& settings = scenario::settings_of(context.scenario().cluster, node).raft;
    const std::optional<node::Status>& status = view.at(node).status;
    if (status && status->role == raft::Role::candidate && !settings.pre_vote &&
        !settings.leader_stickiness && !view.configuration().contains(node) &&
        !status->configuration.contains(node) && status->configuration_index > status->commit_index)
      return node;
  }
  return std::nullopt;
}

class RunningFinish final : public RunningStep {
 public:
  explicit RunningFinish(RunContext& context)
      : probe_("probe", context),
        reader_("final", context),
        sees_entries_(scenario::offers(context.scenario(), "applied")),
        sees_store_(scenario::offers(context.scenario(), "store")) {
    const scenario::Finish& finish = context.scenario().finish;
    context.record(Finishing{finish.converge});
    if (context.workload()) context.workload()->pause();
    if (!finish.converge) return;
    context.faults().heal_all();
    restart_ = begin_restart(context.view().all(), context);
    healed_by_ = context.now() + kConfirmPatience;
    if (context.scenario().workload) {
      clients_until_ = context.now() + context.scenario().workload->give_up_after;
    }
    bound_.condition = &converged_;
  }

  bool advance(RunContext& context) override {
    if (!context.scenario().finish.converge) {
      context.give_up_clients();
      return true;
    }
    if (!can_go_on(context)) return true;
    for (;;) {
      const Phase before = phase_;
      advance_phase(context);
      if (phase_ == Phase::over) return true;
      if (phase_ != Phase::restarting && phase_ != Phase::draining && context.now() >= deadline_) {
        return not_converged(context);
      }
      if (phase_ == before) return false;
    }
  }

  std::optional<raft::Time> wake_at() const override {
    switch (phase_) {
      case Phase::restarting:
        return healed_ ? std::nullopt : std::optional(healed_by_);
      case Phase::draining:
        return clients_until_;
      default:
        break;
    }
    const bool is_looking = phase_ == Phase::converging && probe_.idle();
    const raft::Time look = asked_ ? answers_due_ : next_ask_;
    return std::min(
        {deadline_, probe_.wake_at(), reader_.wake_at(), is_looking ? look : deadline_});
  }

  void on_reply(raft::NodeId from, const node::ClientReply& reply, RunContext& context) override {
    probe_.on_reply(from, reply, context);
    reader_.on_reply(from, reply, context);
  }

  void give_up(RunContext& context) override {
    probe_.give_up(context);
    reader_.give_up(context);
  }

 private:
  enum class Phase { restarting, draining, probing, reading, converging, over };

  // A node may stop on an error of its disk only after the fault has ended; it starts again. The
  // cluster goes on without nodes that refuse their files, if the others are a quorum.
  bool can_go_on(RunContext& context) {
    const ClusterView& view = context.view();
    std::vector<raft::NodeId> given_up;
    for (const raft::NodeId node : view.all()) {
      if (view.at(node).stopped_by == node::DiskExcuse::error) context.start(node);
      if (view.is_given_up(node)) given_up.push_back(node);
    }
    const auto remains = [&view](raft::NodeId node) { return !view.is_given_up(node); };
    if (given_up.empty() || raft::has_quorum(view.configuration(), remains)) return true;
    end_without(given_up, context);
    return false;
  }

  void end_without(const std::vector<raft::NodeId>& given_up, RunContext& context) {
    give_up(context);
    NotConverged end{describe(given_up) +
                     " refused damaged files, and Raft needs an intact quorum"};
    end.damaged = true;
    outcome = impossible("a quorum starts again", end.observed);
    context.record(std::move(end));
    phase_ = Phase::over;
  }

  void advance_phase(RunContext& context) {
    switch (phase_) {
      case Phase::restarting:
        // A node that never confirms the end of a fault will not converge either.
        healed_ = healed_ || context.faults().is_settled("") || context.now() >= healed_by_;
        if (restart_->advance(context) && healed_) phase_ = Phase::draining;
        return;
      case Phase::draining:
        if (context.workload() && !context.workload()->idle() && context.now() < clients_until_)
          return;
        context.give_up_clients();
        phase_ = Phase::probing;
        deadline_ = context.now() + context.scenario().finish.timeout;
        catching_up_.emplace(deadline_);
        return;
      case Phase::probing:
        catching_up_->look_at_leader(context);
        if (probe(context)) phase_ = Phase::reading;
        return;
      case Phase::reading:
        read_next_key(context);
        return;
      case Phase::converging:
        if (!sees_entries_) {  // the check compares the answers to the reads
          context.record(Converged{});
          phase_ = Phase::over;
          return;
        }
        if (probe(context)) check_convergence(context);
        return;
      case Phase::over:
        return;
    }
  }

  // Commits an entry in the term of the latest leader; returns true once that is done. A leader
  // commits the entries of earlier terms only with one of its own term (section 5.4.2). In the
  // profile figure2 a new leader appends none by itself, so after an election the members would
  // never agree.
  bool probe(RunContext& context) {
    probe_.wake(context);
    if (!sees_entries_ && probe_.ok()) return true;
    if (probe_.ok() && probe_.ok()->term == raft::Term{} && !context.view().leader())
      no_probe_ = "the kind answers clients, but reports no term";
    // Some solutions of the lab elect their first leader in term 0.
    const bool has_term =
        probe_.ok() && (probe_.ok()->term > raft::Term{} || context.view().leader());
    // If the nodes have lost their terms, no probe will ever have the highest one again.
    const raft::Term covered = has_term ? std::max(probe_.ok()->term, asked_in_) : raft::Term{};
    if (has_term && (!probed_ || covered > *probed_)) {
      probed_ = covered;
      probe_index_ = probe_.ok()->log_index.value_or(raft::Index{});
      context.record(ProbeCommitted{probe_index_});
    }
    const auto& leaders = context.view().leaders();
    const bool is_new = !probed_ || (!leaders.empty() && leaders.rbegin()->first > *probed_);
    if (is_new && probe_.idle()) {
      if (probed_ && !leaders.empty()) asked_in_ = leaders.rbegin()->first;
      probe_.invoke({.kind = node::OpKind::put,
                     .key = "probe",
                     .value = fmt::format("probe.{}", ++probes_),
                     .expected = {}},
                    context);
    }
    return !is_new && probe_.idle();
  }

  // Reads the keys, so that the history shows whether each acknowledged write survived. A read
  // that was not answered is repeated. The time of an answered one does not count: the number of
  // keys is the scenario's choice. If squall cannot see the nodes' stores, it asks each node for
  // each key, that of the probe too.
  void read_next_key(RunContext& context) {
    reader_.wake(context);
    if (!reader_.idle()) return;
    if (reader_.ok()) {
      ++reads_;
      deadline_ += context.now() - read_at_;
      catching_up_.emplace(deadline_);
    }
    read_at_ = context.now();
    const std::size_t keys =
        context.workload() ? std::min(context.workload()->keys().size(), kMostFinalReads) : 0;
    const std::size_t nodes = sees_store_ ? 1 : context.view().size();
    const std::size_t key = reads_ / nodes;
    const raft::NodeId asked{reads_ % nodes + 1};
    if (!sees_store_ && !context.view().is_given_up(asked)) reader_.prefer(asked);
    if (key == keys + (sees_store_ ? 0 : 1)) {
      phase_ = Phase::converging;
      return;
    }
    reader_.invoke({.kind = node::OpKind::get,
                    .key = key < keys ? context.workload()->keys()[key] : "probe",
                    .value = {},
                    .expected = {}},
                   context);
  }

  void check_convergence(RunContext& context) {
    if (!asked_) {
      if (context.now() < next_ask_) return;
      asked_ = context.request_status();
      answers_due_ = context.now() + kAnswerPatience;
    }
    if (!context.all_answered(*asked_) && context.now() < answers_due_) return;
    result_ = evaluate(bound_, context.view(), *asked_);
    asked_.reset();
    next_ask_ = context.now() + kLookInterval;
    catching_up_->look(context);
    if (!result_.met) return;
    const raft::NodeId member = context.view().connected(context.view().configuration().voters)[0];
    const node::Status& status = *context.view().at(member).answer;
    if (status.applied_index < probe_index_) return;
    context.record(Converged{status.applied_index, status.digest});
    phase_ = Phase::over;
  }

  bool not_converged(RunContext& context) {
    // The nodes may use a configuration that is not known to be committed.
    const ClusterView& view = context.view();
    std::vector<raft::NodeId> given_up = view.all();
    std::erase_if(given_up, [&view](raft::NodeId node) { return !view.is_given_up(node); });
    const auto lacks_quorum = [&view](raft::NodeId node) {
      const auto& status = view.at(node).status;
      return status && !raft::has_quorum(status->configuration, [&view](raft::NodeId voter) {
               return !view.is_given_up(voter);
             });
    };
    if (!given_up.empty() && std::ranges::any_of(view.all(), lacks_quorum)) {
      end_without(given_up, context);
      return true;
    }
    give_up(context);
    NotConverged end{phase_ == Phase::probing   ? no_probe_
                     : phase_ == Phase::reading ? "not every key could be read"
                                                : result_.observed,
                     result_.about == Expectation::About::time && catching_up_->seen()};
    end.catching_up = end.catching_up || (phase_ == Phase::probing && probe_.was_answered_late());
    if (const auto outsider = disturbing_outsider(context)) {
      end.observed += fmt::format(
          "; {} was removed and keeps starting elections, which only "
          "pre_vote or leader_stickiness prevents (section 6)",
          node::node_name(*outsider));
      end.catching_up = true;
    }
    outcome = StepResult{false,
                         fmt::format("all members have the same state within {}",
                                     scenario::duration_text(context.scenario().finish.timeout)),
                         end.observed, result_.about};
    if (end.catching_up) {
      outcome->observed += "; they were still catching up";
      outcome->about = Expectation::About::scenario;
    } else if (outcome->about == Expectation::About::time &&
               context.scenario().finish.timeout < time_to_elect(context.scenario().cluster)) {
      outcome->observed += "; the timeout of finish is less than two election timeouts";
      outcome->about = Expectation::About::scenario;
    }
    context.record(std::move(end));
    phase_ = Phase::over;
    return true;
  }

  Phase phase_ = Phase::restarting;
  std::unique_ptr<RunningStep> restart_;
  raft::Time healed_by_{};
  bool healed_ = false;
  raft::Time clients_until_{};
  raft::Time deadline_{};  // covers the probe and convergence
  Caller probe_;
  std::string no_probe_ = "the probe was not committed";
  Caller reader_;
  bool sees_entries_;
  bool sees_store_;
  unsigned probes_ = 0;
  std::optional<raft::Term> probed_;  // the term of the last committed probe
  raft::Term asked_in_;               // the highest term with a leader when a further probe began
  raft::Index probe_index_;
  std::size_t reads_ = 0;  // that were answered
  raft::Time read_at_{};   // when the latest read began
  scenario::Condition converged_ = scenario::ConvergedCondition{};
  BoundCondition bound_;
  ConditionResult result_;
  std::optional<CatchingUp> catching_up_;
  std::optional<std::uint64_t> asked_;
  raft::Time answers_due_{};
  raft::Time next_ask_{};
};

}  // namespace

std::unique_ptr<RunningStep> begin_finish(RunContext& context) {
  return std::make_unique<RunningFinish>(context);
}

}  // namespace run
