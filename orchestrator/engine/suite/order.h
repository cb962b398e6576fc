// SPDX-License-Identifier: Apache-2.0
// SPDX-License-Identifier: Apache-2.0
// The order in which a suite runs its scenarios, so that a mistake shows early. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "orchestrator/engine/suite/suite.h"

namespace engine {

// What a scenario did when it last ran on its kind.
struct PastRun {
  bool has_failed = false;
  double seconds = 0;                  // of real time
  std::vector<std::uint8_t> points{};  // that it reached, as numbers of checks::Point
};
using PastRunOf = std::function<std::optional<PastRun>(const ScenarioFile&)>;

// Roughly proportional to the work of a run on a server; the unit is a second of an idle node.
double expected_cost(scenario::Scenario scenario);

// The scenarios that failed last time come first, and then those whose paths end as in `proven`, in
// that order. Then the next one is always that which exercises the most new things for its cost.
// Both are measured if every scenario has run before, and otherwise read from the scenarios.
void put_telling_first(std::vector<ScenarioFile>& files, const PastRunOf& past_run_of,
                       const std::vector<std::string>& proven = {});

}  // namespace engine
