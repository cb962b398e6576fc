// SPDX-License-Identifier: Apache-2.0
// The order in which a suite runs its scenarios, so that a mistake shows early. Pure.
#pragma once

#include <vector>

#include "orchestrator/engine/suite/suite.h"

namespace engine {

// Roughly proportional to the work of a run on a server; the unit is a second of an idle node.
double expected_cost(scenario::Scenario scenario);

// The scenarios that name coverage points come first, the cheapest before the others, because their
// failures name a rule. A few combinations stand among them, and the rest follow.
void put_telling_first(std::vector<ScenarioFile>& files);

}  // namespace engine
