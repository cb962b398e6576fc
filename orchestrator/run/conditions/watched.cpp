// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/conditions/watched.h"

#include <algorithm>
#include <vector>

#include "orchestrator/run/faults/fault_targets.h"
#include "orchestrator/run/resolve.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"

namespace run {
namespace {

void add(const scenario::Condition& condition, bool at_once, node::Watch& watch) {
  // Disk calls come from the supervisor, so the node need not report them.
  if (const auto* event = std::get_if<scenario::EventCondition>(&condition);
      event != nullptr && event->type != scenario::EventCondition::kDiskCall) {
    const bool is_known =
        std::find(watch.events.begin(), watch.events.end(), event->type) != watch.events.end();
    if (!is_known) watch.events.push_back(event->type);
  }
  // The usual reports of progress come every 10 ms: too late for an entry that is committed within
  // one.
  const bool is_about_progress = std::holds_alternative<scenario::GaugeCondition>(condition) ||
                                 std::holds_alternative<scenario::EntryCondition>(condition) ||
                                 std::holds_alternative<scenario::AppliedCondition>(condition);
  watch.progress = watch.progress || (at_once && is_about_progress);
}

// These steps may name a role although the kind reports none. With a role in any other, the
// scenario relies on the wire.
bool may_aim_at_role(const scenario::Step* step) {
  if (const auto* fault = std::get_if<scenario::FaultStep>(&step->action))
    return std::ranges::any_of(fault_targets(*fault), [](auto* one) { return needs_leader(*one); });
  if (const auto* mark = std::get_if<scenario::MarkStep>(&step->action))
    return mark->nodes && needs_leader(*mark->nodes);
  if (const auto* disconnect = std::get_if<scenario::DisconnectStep>(&step->action))
    return needs_leader(disconnect->nodes);
  const auto* maintenance = std::get_if<scenario::RunStep>(&step->action);
  return maintenance != nullptr && !maintenance->action.empty() && !maintenance->target;
}

}  // namespace

std::optional<node::Watch> watched_by(const scenario::Scenario& scenario) {
  node::Watch watch;
  for (const scenario::Step* step : scenario::all_steps(scenario.steps)) {
    for (const scenario::Condition* condition : scenario::conditions_of(*step))
      add(*condition, step->when && condition == &step->when->condition, watch);
  }
  if (scenario::is_led_by_tests(scenario)) {
    watch.events = {std::string(node::kPrinted)};
    watch.progress = true;
  }
  const bool aims_by_wire =
      scenario::has_roles_only_on_wire(scenario) &&
      std::ranges::any_of(scenario::all_steps(scenario.steps), may_aim_at_role);
  watch.wire = scenario::is_steered_by_wire(scenario) || scenario::finds_leader_on_wire(scenario) ||
               aims_by_wire;
  if (!watch.wire && !watch.progress && watch.events.empty()) return std::nullopt;
  return watch;
}

}  // namespace run
