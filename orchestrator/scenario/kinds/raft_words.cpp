// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/raft_words.h"

#include <algorithm>

#include "orchestrator/scenario/kinds/kinds.h"

namespace scenario {
namespace {

template <class... Types, class Variant>
bool holds_any_of(const Variant& value) {
  return (std::holds_alternative<Types>(value) || ...);
}

bool speaks_of_raft(const Step* step) {
  return step->is_premise || controls_timers(*step) ||
         holds_any_of<AgreeStep, StartStep>(step->action) ||
         std::ranges::any_of(conditions_of(*step), asks_about_raft);
}

bool tolerates_rates(const NodeKind* kind) {
  return std::ranges::contains(kind->server().tolerated_clocks, "rate");
}

}  // namespace

bool asks_about_raft(const Condition* condition) {
  if (const auto* leader = std::get_if<LeaderCondition>(condition))
    return leader->kind == LeaderCondition::Kind::two || leader->term;
  if (const auto* count = std::get_if<MessagesCondition>(condition))
    return count->word == MessagesCondition::Word::messages;
  return holds_any_of<TermsEqualCondition, AppliedCondition, EntryCondition,
                      StartedElectionCondition, TermAtMostCondition, RoleCondition, VoteCondition,
                      GaugeCondition, TermChangedCondition, CaughtUpCondition>(*condition);
}

bool has_steerable_timers(const NodeKind& kind) {
  return kind.has_wire() || (has(kind, can::kLeader) && tolerates_rates(&kind));
}

bool is_steered_by_clock(const Scenario& scenario) {
  return std::ranges::all_of(kinds_of(scenario), tolerates_rates);
}

bool controls_timers(const Step& step) {
  const auto* machine = fault_in<MachineFault>(step);
  return std::holds_alternative<ElectStep>(step.action) ||
         (machine != nullptr && std::holds_alternative<node::FreezeTimers>(machine->effect));
}

bool is_steered_by_wire(const Scenario& scenario) {
  return kind_of(scenario.cluster.settings).has_wire() && offers(scenario, can::kWire) &&
         (!scenario.thresholds.election_duration.empty() || is_led_by_tests(scenario) ||
          std::ranges::any_of(all_steps(scenario.steps), speaks_of_raft));
}

bool is_steered_by_status(const Scenario& scenario) {
  const NodeKind& kind = kind_of(scenario.cluster.settings);
  return !kind.has_wire() && has_steerable_timers(kind) &&
         std::ranges::any_of(all_steps(scenario.steps),
                             [](const Step* step) { return controls_timers(*step); });
}

bool has_premise(const Scenario& scenario) {
  if (is_led_by_tests(scenario)) return !scenario.points.empty();
  return is_steered_by_wire(scenario) || is_steered_by_status(scenario) ||
         !scenario.points.empty() ||
         std::ranges::any_of(all_steps(scenario.steps), &Step::is_premise);
}

}  // namespace scenario
