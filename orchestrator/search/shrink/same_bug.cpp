// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/same_bug.h"

#include <algorithm>

#include "orchestrator/scenario/kinds/kinds.h"

namespace search {
namespace {

using engine::Waits;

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

}  // namespace

bool is_same_bug(const Trial& failure, const Trial& other) {
  if (!other.fails_with(failure.broken.at(0))) return false;
  const std::string& check = failure.check;
  const bool is_about_progress =
      check == "expectations" || check == "convergence" || check == "liveness";
  return !is_about_progress || is_stuck_alike(failure.stuck, other.stuck);
}

unsigned min_nodes_for(const scenario::Scenario& failing) {
  constexpr unsigned kMinNodesOfProgram = 3;
  const auto is_program = [](const scenario::NodeKind* kind) { return kind->speaks.is_program(); };
  return std::ranges::any_of(scenario::kinds_of(failing), is_program)
             ? std::min(failing.cluster.nodes, kMinNodesOfProgram)
             : 1;
}

}  // namespace search
