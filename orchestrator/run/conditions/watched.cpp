// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/conditions/watched.h"

#include <algorithm>
#include <vector>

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

}  // namespace

std::optional<node::Watch> watched_by(const scenario::Scenario& scenario) {
  node::Watch watch;
  for (const scenario::Step* step : scenario::all_steps(scenario.steps)) {
    for (const scenario::Condition* condition : scenario::conditions_of(*step))
      add(*condition, step->when && condition == &step->when->condition, watch);
  }
  watch.wire = scenario::is_steered_by_wire(scenario) || scenario::finds_leader_on_wire(scenario);
  if (!watch.wire && !watch.progress && watch.events.empty()) return std::nullopt;
  return watch;
}

}  // namespace run
