// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/scheduled/max_hold.h"

#include <algorithm>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"
#include "orchestrator/scenario/time_scale.h"

namespace cluster {
namespace {

// An operation may meet a hold on each node that it passes.
constexpr int kHoldsPerTimeout = 8;

raft::Duration max_hold_for(const scenario::Step& step) {
  for (const scenario::Condition* condition : scenario::conditions_of(step)) {
    if (std::holds_alternative<scenario::LatencyCondition>(*condition) ||
        std::holds_alternative<scenario::GapCondition>(*condition))
      return {};
  }
  const auto* operation = std::get_if<scenario::OperationStep>(&step.action);
  if (operation != nullptr && !operation->may_fail) return operation->timeout / kHoldsPerTimeout;
  const auto* wait = std::get_if<scenario::WaitForStep>(&step.action);
  if (wait != nullptr && !wait->may_fail) return wait->timeout / kHoldsPerTimeout;
  return raft::Duration::max();
}

}  // namespace

raft::Duration max_hold_in(const scenario::Scenario& scenario, raft::Duration election_timeout) {
  if (scenario.thresholds.judge_times() || scenario::is_steered_by_wire(scenario) ||
      scenario::is_led_by_tests(scenario))
    return {};
  // A time scale may come from a slow recovery, and says nothing about the server's shortest timer.
  const bool takes_timeout = std::ranges::all_of(
      scenario::kinds_of(scenario),
      [](const auto* kind) { return scenario::has(*kind, scenario::can::kElectionTimeout); });
  raft::Duration max = takes_timeout ? election_timeout / 2 : scenario::kUsualElectionTimeout / 4;
  for (const scenario::Step* step : scenario::all_steps(scenario.steps))
    max = std::min(max, max_hold_for(*step));
  return max;
}

}  // namespace cluster
