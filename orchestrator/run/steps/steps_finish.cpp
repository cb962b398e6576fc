// SPDX-License-Identifier: Apache-2.0
// The end of a run, after the last step. Unless the scenario sets `converge: false`, all members
// must reach the same state.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/run/conditions/conditions.h"
#include "orchestrator/run/election_time.h"
#include "orchestrator/run/steps/catching_up.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/final_reads.h"
#include "orchestrator/run/steps/final_requests.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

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
        final_("final", context),
        sees_entries_(scenario::offers(context.scenario(), scenario::can::kApplied)) {
    const scenario::Finish& finish = context.scenario().finish;
    context.record(Finishing{finish.converge});
    if (context.workload()) context.workload()->pause(context.now());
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
      const bool has_deadline =
          (phase_ == Phase::probing || phase_ == Phase::reading || phase_ == Phase::converging) &&
          !insists_on_a_node();
      if (has_deadline && context.now() >= deadline_) return not_converged(context);
      if (phase_ == before) return false;
    }
  }

  std::optional<raft::Time> wake_at() const override {
    switch (phase_) {
      case Phase::restarting:
        return healed_ ? std::nullopt : std::optional(healed_by_);
      case Phase::draining:
        return clients_until_;
      case Phase::requesting:
        return requests_->wake_at();
      case Phase::settling:
      case Phase::testing:
      case Phase::inspecting:
        return inspection_->wake_at();
      default:
        break;
    }
    const raft::Time read = reads_ ? reads_->wake_at() : raft::Time::max();
    if (insists_on_a_node()) return read;
    const bool is_looking = phase_ == Phase::converging && probe_.idle();
    const raft::Time look = asked_ ? answers_due_ : next_ask_;
    return std::min({deadline_, probe_.wake_at(), read, is_looking ? look : deadline_});
  }

  void on_reply(raft::NodeId from, const node::ClientReply& reply, RunContext& context) override {
    probe_.on_reply(from, reply, context);
    final_.on_reply(from, reply, context);
  }

  void give_up(RunContext& context) override {
    probe_.give_up(context);
    final_.give_up(context);
  }

 private:
  enum class Phase {
    restarting,
    draining,
    probing,
    requesting,
    reading,
    converging,
    settling,  // without a driver, in place of the four before it
    testing,
    inspecting,
    over
  };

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
        if (restart_->advance(context) && healed_ && !context.maintenance().awaits_restart() &&
            !restart_after_disk_errors(context))
          phase_ = Phase::draining;
        return;
      case Phase::draining:
        if (context.workload() && !context.workload()->idle() && context.now() < clients_until_)
          return;
        context.give_up_clients();
        if (!scenario::offers(context.scenario(), scenario::can::kRequests)) {
          inspection_ = begin_quiet_finish(context);
          phase_ = Phase::settling;
          return;
        }
        phase_ = Phase::probing;
        deadline_ = context.now() + context.finish_timeout();
        catching_up_.emplace(deadline_);
        return;
      case Phase::probing:
        catching_up_->look_at_leader(context);
        if (!probe(context)) return;
        if (context.workload() && context.workload()->usage()) requests_.emplace(final_, context);
        phase_ = requests_ ? Phase::requesting : Phase::reading;
        return;
      case Phase::requesting:
        if (!requests_->advance(context)) return;
        deadline_ += context.now() - requests_->began();
        phase_ = Phase::reading;
        return;
      case Phase::reading:
        read_next_key(context);
        return;
      case Phase::converging:
        if (!sees_entries_) {  // the check compares the answers to the reads
          context.record(Converged{});
          return close_tests(context);
        }
        if (probe(context)) check_convergence(context);
        return;
      case Phase::settling:
        if (!inspection_->advance(context)) return;
        outcome = inspection_->outcome;
        if (!outcome) return close_tests(context);
        phase_ = Phase::over;
        return;
      case Phase::testing:
        if (!inspection_->advance(context)) return;
        inspection_ = begin_final_inspection(context);
        phase_ = Phase::inspecting;
        return;
      case Phase::inspecting:
        if (!inspection_->advance(context)) return;
        outcome = inspection_->outcome;
        phase_ = Phase::over;
        return;
      case Phase::over:
        return;
    }
  }

  // The user's last commands find a cluster that serves, and the inspection one that they have left
  // alone.
  void close_tests(RunContext& context) {
    if (context.tests()) context.tests()->begin_closing();
    inspection_ = context.tests() ? await_tests() : begin_final_inspection(context);
    phase_ = context.tests() ? Phase::testing : Phase::inspecting;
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
      send_probe(context);
    }
    return !is_new && probe_.idle();
  }

  void send_probe(RunContext& context) {
    probe_sent_at_ = context.now();
    probe_.invoke({.kind = node::OpKind::put,
                   .key = "probe",
                   .value = fmt::format("probe.{}", ++probes_),
                   .expected = {}},
                  context);
  }

  // The snapshots of a service with its own clerks are opaque. A node that has caught up by one
  // shows that only with its next entry.
  void probe_past_snapshots(RunContext& context) {
    const raft::Settings& settings = context.scenario().cluster.settings.raft;
    if (scenario::has_clerks(context.scenario()) &&
        context.now() >= probe_sent_at_ + 2 * settings.election_timeout_max)
      send_probe(context);
  }

  void read_next_key(RunContext& context) {
    if (!reads_) reads_.emplace(final_, context);
    if (const auto took = reads_->advance(context)) {
      deadline_ += *took;
      catching_up_.emplace(deadline_);
    }
    if (reads_->is_over()) phase_ = Phase::converging;
  }

  bool insists_on_a_node() const { return reads_ && reads_->insists(); }

  // A foreign node may stay up after an error of its disk, and refuse writes until an operator
  // restarts it. Returns true if there was such a node.
  static bool restart_after_disk_errors(RunContext& context) {
    if (scenario::offers(context.scenario(), scenario::can::kStore)) return false;
    bool found = false;
    for (const raft::NodeId node : context.view().all()) {
      if (!context.view().is_running(node) || !context.view().at(node).met_disk_error) continue;
      context.kill(node, raft::Duration{}, node::ProcessEnd::killed);
      found = true;
    }
    return found;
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
    if (!result_.met) return probe_past_snapshots(context);
    const raft::NodeId member = context.view().connected(context.view().configuration().voters)[0];
    const node::Status& status = *context.view().at(member).answer;
    if (status.applied_index < probe_index_) return;
    const ClusterView& view = context.view();
    std::vector<raft::NodeId> compared = view.configuration().members();
    std::erase_if(compared, [&view](raft::NodeId node) { return view.is_given_up(node); });
    if (compared.size() == view.all().size()) compared.clear();
    context.record(Converged{status.applied_index, status.digest, std::move(compared)});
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
    if (phase_ != Phase::converging) end.observed += applied_so_far(context);
    // Each late answer doubles the probe's timeout. So a server whose late answers stopped early
    // would have answered in time by now, unless it hangs.
    const raft::Time lately = context.now() - context.finish_timeout() * 2 / 3;
    end.catching_up =
        end.catching_up || (phase_ == Phase::probing && probe_.was_answered_late(lately));
    if (const auto outsider = disturbing_outsider(context)) {
      end.observed += fmt::format(
          "; {} was removed and keeps starting elections, which only "
          "pre_vote or leader_stickiness prevents (section 6)",
          node::node_name(*outsider));
      end.catching_up = true;
    }
    outcome = StepResult{false,
                         fmt::format("all members have the same state within {}",
                                     scenario::duration_text(context.finish_timeout())),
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
  Running restart_;
  raft::Time healed_by_{};
  bool healed_ = false;
  raft::Time clients_until_{};
  raft::Time deadline_{};  // covers the probe and convergence
  Caller probe_;
  Caller final_;
  std::string no_probe_ = "the probe was not committed";
  std::optional<FinalRequests> requests_;
  std::optional<FinalReads> reads_;
  Running inspection_;
  bool sees_entries_;
  unsigned probes_ = 0;
  raft::Time probe_sent_at_{};
  std::optional<raft::Term> probed_;  // the term of the last committed probe
  raft::Term asked_in_;               // the highest term with a leader when a further probe began
  raft::Index probe_index_;
  scenario::Condition converged_ = scenario::ConvergedCondition{};
  BoundCondition bound_;
  ConditionResult result_;
  std::optional<CatchingUp> catching_up_;
  std::optional<std::uint64_t> asked_;
  raft::Time answers_due_{};
  raft::Time next_ask_{};
};

}  // namespace

Running begin_finish(RunContext& context) {
  return std::make_unique<RunningFinish>(context);
}

}  // namespace run
