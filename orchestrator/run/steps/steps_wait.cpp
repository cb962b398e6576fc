// SPDX-License-Identifier: Apache-2.0
// wait_for, expect and when. They ask all nodes for their status and evaluate the condition on the
// answers; wait_for and when ask again until the condition holds or its timeout expires. `when`
// also evaluates it on every report in between, so that its step begins at the very moment.
#include <algorithm>
#include <functional>

#include <fmt/format.h>

#include "orchestrator/run/conditions/conditions.h"
#include "orchestrator/run/steps/catching_up.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

// Asks the proxy to report the message. Returns the watch, or 0 if a target matches no node.
std::uint64_t watch_for(const scenario::MessageCondition& message, const BoundCondition& bound,
                        RunContext& context) {
  std::vector<Nodes> ends;
  for (const scenario::Target* target : message.targets()) {
    if (ends.emplace_back(bound.nodes.at(target)).empty()) return 0;
  }
  const std::uint64_t watch = context.new_id();
  context.command(proxy::Change{proxy::WatchLinks{watch, match_of(message.link, ends)}});
  return watch;
}

// Resolves the targets of a condition of step `number`.
BoundCondition bind_condition(const scenario::Condition& condition, int number,
                              RunContext& context) {
  BoundCondition bound{.condition = &condition, .run = &context};
  for (const scenario::Target* target : scenario::targets_of(condition))
    bound.nodes[target] = number == 0 ? context.peek(*target) : context.resolve(*target, number);
  if (const auto* acknowledged = std::get_if<scenario::AcknowledgedCondition>(&condition)) {
    if (const Moment* since = context.moment(acknowledged->since)) bound.since = since->at;
    bound.since_fault = context.fault_kind(acknowledged->since);
  }
  if (const auto* event = std::get_if<scenario::EventCondition>(&condition)) {
    ClusterView& view = context.view();
    view.events().watch(*event);
    for (const raft::NodeId node : event->by ? bound.nodes.at(&*event->by) : view.all())
      bound.events_before[node] = view.events().of(*event, node);
  }
  if (const auto* message = std::get_if<scenario::MessageCondition>(&condition)) {
    if (const std::uint64_t watch = watch_for(*message, bound, context)) bound.watches = {watch};
  }
  context.look_back().apply(bound);
  return bound;
}

bool has_fixed_number(const scenario::Condition& condition) {
  return std::visit(
      []<class One>(const One& one) {
        if constexpr (requires { one.log_index; }) {
          return one.log_index != raft::Index{};
        } else if constexpr (requires { one.term; }) {
          return one.term > raft::Term{} && !std::is_same_v<One, scenario::TermAtMostCondition>;
        } else {
          return std::is_same_v<One, scenario::GaugeCondition>;
        }
      },
      condition);
}

class RunningWait final : public RunningStep {
 public:
  // A `patience` of 0 evaluates the condition once. With `at_once`, every report counts.
  RunningWait(const scenario::Condition& condition, std::string leader_id,
              scenario::Duration patience, bool at_once, bool may_fail, int number,
              RunContext& context)
      : bound_(bind_condition(condition, number, context)),
        leader_id_(std::move(leader_id)),
        patience_(patience),
        // No report that a node sends by itself has the value of a key.
        at_once_(at_once && !std::holds_alternative<scenario::ValueCondition>(condition)),
        may_fail_(may_fail),
        deadline_(context.now() + patience) {
    needs_totals_ = std::holds_alternative<scenario::MessagesCondition>(condition) ||
                    std::holds_alternative<scenario::AffectedCondition>(condition);
    if (std::holds_alternative<scenario::ConvergedCondition>(condition) && patience.count() > 0) {
      converging_.emplace(deadline_);
      // The clients pause, because members rarely agree on the applied index while writes arrive.
      if (context.workload()) context.workload()->hold(context.now());
    }
    is_local_ = is_local(condition) && !needs_latest_progress(context);
    if (!is_local_) ask(context);
  }

  bool advance(RunContext& context) override {
    if (const auto* limit = std::get_if<scenario::LatencyCondition>(bound_.condition))
      return advance_latency(*limit, context);
    if (is_local_) {
      const ConditionResult now = evaluate(bound_, context.view(), kLatestReports);
      next_ask_ = std::min(deadline_, context.now() + kLookInterval);
      return (now.met || context.now() >= deadline_) && finish(now, context);
    }
    if (at_once_) {
      const ConditionResult now = evaluate(bound_, context.view(), kLatestReports);
      if (now.met) return finish(now, context);
    }
    if (!asked_) {
      if (context.now() < next_ask_) return false;
      ask(context);
    }
    const bool all_answered =
        context.all_answered(*asked_) && (!needs_totals_ || context.view().network_totals());
    if (!all_answered && context.now() < answers_due_) return false;
    if (!bound_.goal) bound_.goal = end_of_history(context);
    const ConditionResult result = evaluate(bound_, context.view(), *asked_);
    if (converging_ && !result.met) {
      converging_->look(context);
      help_new_leader(context);
    }
    if (!result.met && context.now() < deadline_) {
      asked_.reset();
      next_ask_ = context.now() + kLookInterval;
      return false;
    }
    return finish(result, context);
  }

  std::optional<raft::Time> wake_at() const override { return asked_ ? answers_due_ : next_ask_; }

  void give_up(RunContext& context) override {
    if (converging_ && context.workload()) context.workload()->release(context.now());
  }

 private:
  // Some operation is nearly always in flight. It has missed the limit or met it once that time has
  // passed. Each look sorts all latencies, so there is none for each event.
  bool advance_latency(const scenario::LatencyCondition& limit, RunContext& context) {
    if (context.now() < next_ask_) return false;
    bound_.until = deadline_;
    const ConditionResult result = evaluate(bound_, context.view(), kLatestReports);
    const raft::Time end =
        deadline_ + (result.awaits_answers ? limit.at_most + kLookInterval : raft::Duration{});
    next_ask_ = std::min(end, context.now() + kLookInterval);
    return (result.met || context.now() >= end) && finish(result, context);
  }

  // No acknowledged write has a higher index. A server announces a commit only in its next message.
  static raft::Index end_of_history(const RunContext& context) {
    if (context.wire() != nullptr) return context.wire()->last_index_of_leader();
    raft::Index highest = context.view().commit_index();
    for (const raft::NodeId node : context.view().all())
      highest = std::max(highest, context.view().at(node).applied);
    return highest;
  }

  // Nodes report their progress with some delay. That misleads no step that waits for more of it.
  bool needs_latest_progress(const RunContext& context) const {
    const auto* applied = std::get_if<scenario::AppliedCondition>(bound_.condition);
    if (applied == nullptr) return false;
    return applied->exactly ||
           (patience_.count() == 0 && !evaluate(bound_, context.view(), kLatestReports).met);
  }

  bool finish(const ConditionResult& result, RunContext& context) {
    std::string text = describe(bound_);
    if (patience_.count() > 0)
      text += fmt::format(" within {}", scenario::duration_text(patience_));
    outcome = StepResult{
        result.met, std::move(text), result.observed, result.about, needs_quorum(*bound_.condition),
        result.span};
    outcome->is_undecided = result.is_undecided;
    outcome->history_lines = result.history_lines;
    if (converging_ && !result.met && converging_->seen()) {
      outcome->observed += "; they were still catching up";
      if (result.about == Expectation::About::time) outcome->about = Expectation::About::scenario;
    }
    if (!result.met && context.wire() && has_fixed_number(*bound_.condition)) {
      outcome->observed += "; a server numbers its entries and terms in its own way";
      outcome->about = Expectation::About::scenario;
    }
    if (result.met && result.leader) context.remember(leader_id_, {*result.leader});
    if (!result.met && may_fail_ && result.about != Expectation::About::safety) outcome.reset();
    give_up(context);
    return true;
  }

  void ask(RunContext& context) {
    const auto* value = std::get_if<scenario::ValueCondition>(bound_.condition);
    asked_ = context.request_status(value ? value->key : "");
    if (needs_totals_) context.request_network_totals();
    answers_due_ = context.now() + context.scaled(kAnswerPatience);
  }

  // A leader commits the entries of earlier terms only with one of its own term (section 5.4.2). In
  // the profile figure2 a new leader appends none by itself, and the clients pause. So a leader
  // that commits nothing for an election timeout gets a command.
  void help_new_leader(RunContext& context) {
    const auto leader = context.view().leader();
    if (!leader) return;
    const raft::Settings& settings =
        scenario::settings_of(context.scenario().cluster, *leader).raft;
    const std::optional<node::Status>& answer = context.view().at(*leader).answer;
    if (settings.noop_on_election || !answer || answer->commit_index == answer->log_index) return;
    const Stuck now{answer->term, answer->commit_index, answer->log_index};
    if (now != stuck_) {
      stuck_ = now;
      stuck_since_ = context.now();
    } else if (context.now() >= stuck_since_ + settings.election_timeout_max) {
      context.with_clients([&](ClientOutput& out) {
        context.submissions().put("help", *leader, context.now(), out);
      });
      stuck_since_ = context.now();
    }
  }

  struct Stuck {
    raft::Term term;
    raft::Index commit_index;
    raft::Index log_index;
    friend bool operator==(const Stuck&, const Stuck&) = default;
  };

  BoundCondition bound_;
  std::string leader_id_;
  scenario::Duration patience_;
  bool at_once_;
  bool may_fail_;
  raft::Time deadline_;
  std::optional<CatchingUp> converging_;  // while the step waits for equal states
  Stuck stuck_{};                         // the state of the leader, and since when it lasts
  raft::Time stuck_since_{};
  bool is_local_ = false;      // no node is asked
  bool needs_totals_ = false;  // the condition is about the proxy's message counts
  std::optional<std::uint64_t> asked_;
  raft::Time answers_due_{};
  raft::Time next_ask_{};
};

// The host of a server knows only what its driver said at the last poll, which may be older than
// the step before. So the drivers are asked first, and then the wait begins.
class WaitAfterPoll final : public RunningStep {
 public:
  WaitAfterPoll(std::function<Running(RunContext&)> begin_wait, RunContext& context)
      : begin_wait_(std::move(begin_wait)),
        asked_(context.request_status({}, /*is_fresh=*/true)),
        // A host may need the time of two polls.
        answers_due_(context.now() + 3 * context.scaled(kAnswerPatience)) {}

  bool advance(RunContext& context) override {
    if (!wait_) {
      if (!context.all_answered(asked_) && context.now() < answers_due_) return false;
      wait_ = begin_wait_(context);
    }
    if (!wait_->advance(context)) return false;
    outcome = wait_->outcome;
    return true;
  }
  std::optional<raft::Time> wake_at() const override {
    return wait_ ? wait_->wake_at() : answers_due_;
  }
  void give_up(RunContext& context) override {
    if (wait_) wait_->give_up(context);
  }

 private:
  std::function<Running(RunContext&)> begin_wait_;
  std::uint64_t asked_;
  raft::Time answers_due_;
  Running wait_;
};

bool reads_polled_state(const scenario::Condition& condition, bool at_once,
                        const RunContext& context) {
  if (!scenario::offers(context.scenario(), scenario::can::kLeader)) return false;
  if (std::holds_alternative<scenario::MembersCondition>(condition)) return true;
  if (const auto* count = std::get_if<scenario::CountCondition>(&condition))
    return needs_leader(count->of);
  // These wait for a moment, which could pass during the poll. The wire is never out of date.
  if (std::holds_alternative<scenario::EventCondition>(condition) ||
      std::holds_alternative<scenario::MessageCondition>(condition) ||
      (at_once && context.wire() != nullptr))
    return false;
  const bool reads_status = !is_local(condition) &&
                            !std::holds_alternative<scenario::AcknowledgedCondition>(condition) &&
                            !std::holds_alternative<scenario::ErrorsCondition>(condition) &&
                            !std::holds_alternative<scenario::MessagesCondition>(condition) &&
                            !std::holds_alternative<scenario::AffectedCondition>(condition);
  return reads_status ||
         std::ranges::any_of(scenario::targets_of(condition),
                             [](const scenario::Target* target) { return needs_leader(*target); });
}

Running begin_wait(const scenario::Condition& condition, std::string leader_id,
                   scenario::Duration patience, bool at_once, bool may_fail, int number,
                   RunContext& context) {
  auto wait = [=, &condition](RunContext& then) -> Running {
    return std::make_unique<RunningWait>(condition, leader_id, patience, at_once, may_fail, number,
                                         then);
  };
  if (!reads_polled_state(condition, at_once, context)) return wait(context);
  return std::make_unique<WaitAfterPoll>(std::move(wait), context);
}

}  // namespace

Running begin(const scenario::WaitForStep& step, int number, RunContext& context) {
  return begin_wait(step.condition, step.as, step.timeout, false, step.may_fail, number, context);
}

Running begin_when(const scenario::WaitForStep& when, int number, RunContext& context) {
  return begin_wait(when.condition, when.as, when.timeout, true, when.may_fail, number, context);
}

Running begin(const scenario::ExpectStep& step, int number, RunContext& context) {
  return begin_look(step.condition, number, context);
}

Running begin_look(const scenario::Condition& condition, int number, RunContext& context) {
  return begin_wait(condition, "", scenario::Duration(0), false, false, number, context);
}

}  // namespace run
