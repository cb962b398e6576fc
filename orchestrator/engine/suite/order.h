// SPDX-License-Identifier: Apache-2.0
// The order in which a suite runs its scenarios, so that a mistake shows early. Pure.
#pragma once

#include <vector>

#include "orchestrator/engine/suite/suite.h"

namespace engine {

// Roughly proportional to the work of a run on a server; the unit is a second of an idle node.
double expected_cost(scenario::Scenario scenario);

// Those that name coverage points go first, because their failure names a rule. Then the cheapest.
void put_telling_first(std::vector<ScenarioFile>& files);

}  // namespace engine
