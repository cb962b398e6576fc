// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/catalog/rule_status.h"

#include <algorithm>
#include <array>

#include "orchestrator/catalog/shared_rules.h"

namespace checks {
namespace {

using node::Terms;

constexpr std::string_view kHarmlessField = "judged_by_experiment";

// What a rule or an expectation cannot do without.
struct Reliance {
  unsigned bit;
  bool (*is_provided)(const Terms&);
  std::string_view evidence;
  std::string_view lack;
  RuleStatus::Source source = RuleStatus::kind;
  bool is_optional = false;
};
constexpr auto kReliances = std::to_array<Reliance>({
    {on::kFreshReads, [](const Terms& t) { return t.promises.fresh_reads; }, "fresh_reads",
     "the kind may serve stale reads"},
    {on::kFreshFetches, [](const Terms& t) { return t.promises.fresh_fetches; }, "fresh_fetches",
     "the kind may serve stale fetches"},
    {on::kSurvivingPowerLoss, [](const Terms& t) { return t.promises.survives_power_loss; },
     "survives_power_loss", "the kind does not promise to survive a power loss"},
    {on::kSurvivingFailover, [](const Terms& t) { return t.promises.survives_failover; },
     "survives_failover", "the kind does not promise to survive a failover"},
    {on::kWritesOnce, [](const Terms& t) { return t.promises.writes_once; }, "writes_once",
     "the kind allows that a refused write takes effect"},
    {on::kResignation, [](const Terms& t) { return t.promises.leader_resigns; }, "leader_resigns",
     "the kind does not promise that an isolated leader resigns", RuleStatus::kind, true},
    {on::kQueueOrder, [](const Terms& t) { return t.promises.queues_keep_order; },
     "queues_keep_order", "the kind does not promise that its queues keep their order",
     RuleStatus::kind, true},
    {on::kRedeliveryTimeout,
     [](const Terms& t) { return t.promises.redelivers_only_after_timeout; },
     "redelivers_only_after_timeout", "the kind may redeliver a message at any time",
     RuleStatus::kind, true},
    {on::kFixedMembers, [](const Terms& t) { return !t.circumstances.members_may_change; },
     "members_may_change", "the voters may have changed", RuleStatus::scenario},
    {on::kRoamingClients, [](const Terms& t) { return !t.circumstances.clients_are_pinned; },
     "clients_are_pinned", "the clients may not change their node", RuleStatus::scenario},
});

// The weaknesses that need no fault. They waive each rule that permits their excuse.
struct Relaxation {
  unsigned permission;
  bool (*is_declared)(const node::Promises&);
  std::string_view evidence;
  std::string_view waiver;
  std::string_view reason;
};
constexpr auto kRelaxations = std::to_array<Relaxation>({
    {by::kStaleReads, [](const node::Promises& p) { return !p.fresh_reads; }, "fresh_reads",
     "stale_reads", "the kind may serve stale reads"},
    {by::kStaleSetReads, [](const node::Promises& p) { return !p.fresh_set_reads; },
     "fresh_set_reads", "stale_reads", "the kind may serve stale reads of sets"},
    {by::kRepeatedWrites, [](const node::Promises& p) { return !p.writes_once; }, "writes_once",
     "writes_at_least_once", "the kind may repeat a write"},
    {by::kRepeatedEvents,
     [](const node::Promises& p) { return p.events == node::Delivery::at_least_once; }, "events",
     "events_at_least_once", "the kind may repeat an event"},
    {by::kMergedEvents,
     [](const node::Promises& p) { return p.events == node::Delivery::at_most_once; }, "events",
     "events_at_most_once", "the kind may leave out an event"},
});

}  // namespace

bool RuleStatus::is_left_to_experiment() const {
  return evidence == kHarmlessField;
}

RuleStatus status_of(unsigned relies_on, const Terms& terms) {
  for (const Reliance& one : kReliances) {
    if ((relies_on & one.bit) != 0 && !one.is_provided(terms))
      return {RuleStatus::inapplicable, one.source, one.lack, one.evidence, {}, one.is_optional};
  }
  return {};
}

RuleStatus status_of(const Rule& rule, const Terms& terms, std::string_view detail) {
  if (const RuleStatus lack = status_of(rule.relies_on, terms); !lack.applies()) return lack;
  if (std::ranges::contains(terms.experiments.harmless, rule.id)) {
    return {RuleStatus::waived, RuleStatus::experiment, "an experiment before the runs decides it",
            kHarmlessField};
  }
  if (terms.experiments.leaves_syncs_to_other_runs && is_about_syncs(rule.id, detail)) {
    return {RuleStatus::waived, RuleStatus::experiment,
            "the server breaks it routinely, which the runs with a power loss report",
            "leaves_syncs_to_other_runs"};
  }
  for (const Relaxation& one : kRelaxations) {
    if (rule.permits(one.permission) && one.is_declared(terms.promises))
      return {RuleStatus::waived, RuleStatus::kind, one.reason, one.evidence, one.waiver};
  }
  if (rule.permits(by::kDeparture) && std::ranges::contains(terms.promises.departs_from, rule.id)) {
    return {RuleStatus::waived, RuleStatus::kind, "the kind departs from it on purpose",
            "departs_from", "departure"};
  }
  if (std::ranges::contains(terms.experiments.undecided, rule.id)) {
    return {RuleStatus::checked, RuleStatus::experiment,
            "the server breaks it routinely, and no experiment could tell whether that does harm",
            "undecided_by_experiment"};
  }
  return {};
}

}  // namespace checks
