// SPDX-License-Identifier: Apache-2.0
// The order in which a suite runs its scenarios, so that a mistake shows early. Pure.
#pragma once

#include <vector>

#include "orchestrator/engine/suite/suite.h"

namespace engine {

// Roughly proportional to the work of a run on a server; the unit is a second of an idle node.
double expected_cost(scenario::Scenario scenario);

// Next comes the scenario that has the most new coverage points and parts for its cost. So the
// first seconds touch every rule once, and the failure that they find names a rule.
void put_telling_first(std::vector<ScenarioFile>& files);

}  // namespace engine
