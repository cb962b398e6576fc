// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/same_bug.h"

#include <algorithm>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/catalog/rule.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace search {
namespace {

using report::Waits;

// Which other threads queue up behind the one that is stuck depends on the scenario. So the places
// of one node need only include those of the other.
bool is_stuck_alike(const std::vector<Waits>& nodes, const std::vector<Waits>& others) {
  if (nodes.empty()) return others.empty();
  return std::ranges::any_of(nodes, [&others](const Waits& one) {
    return std::ranges::any_of(others, [&one](const Waits& other) {
      return std::ranges::includes(one, other) || std::ranges::includes(other, one);
    });
  });
}

// All steps up to the last recovery, apart from faults. They decide what the recovery may lose.
std::vector<decltype(scenario::Step::action)> premises_of_recovery(
    const scenario::Scenario& scenario) {
  std::vector<decltype(scenario::Step::action)> steps;
  std::size_t needed = 0;
  for (const scenario::Step* step : scenario::all_steps(scenario.steps)) {
    if (!std::holds_alternative<scenario::FaultStep>(step->action)) steps.push_back(step->action);
    if (std::holds_alternative<scenario::RecoverStep>(step->action)) needed = steps.size();
  }
  steps.resize(needed);
  return steps;
}

}  // namespace

bool is_same_bug(const Trial& failure, const Trial& other) {
  if (!other.fails_with(failure.broken.at(0))) return false;
  const bool is_about_progress =
      checks::is_about(failure.check, checks::about::kSteps | checks::about::kProgress);
  return !is_about_progress || is_stuck_alike(failure.stuck, other.stuck);
}

unsigned min_nodes_for(const scenario::Scenario& failing) {
  constexpr unsigned kMinNodesOfProgram = 3;
  const auto is_program = [](const scenario::NodeKind* kind) { return kind->speaks.is_program(); };
  return std::ranges::any_of(scenario::kinds_of(failing), is_program)
             ? std::min(failing.cluster.nodes, kMinNodesOfProgram)
             : 1;
}

bool adds_a_cause(const Trial& failure, const scenario::Scenario& failing,
                  const scenario::Scenario& candidate) {
  const auto premises = premises_of_recovery(candidate);
  if (!premises.empty() && premises != premises_of_recovery(failing)) return true;
  // Any real process misses its deadlines under enough load.
  const checks::Rule* rule = checks::find_rule(failure.broken.at(0).rule);
  if (rule == nullptr || rule->rule_class == checks::Rule::safety ||
      !scenario::has_scheduled_kind(failing) || !failing.workload || !candidate.workload)
    return false;
  return candidate.workload->rate > failing.workload->rate ||
         candidate.workload->clients > failing.workload->clients;
}

}  // namespace search
