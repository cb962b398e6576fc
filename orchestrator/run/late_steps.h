// SPDX-License-Identifier: Apache-2.0
// A run decides some things at its start, by the steps of its scenario: which events the nodes
// report, how names resolve, and what the checks may assume. A step of a player or of a test comes
// later, and must fit these decisions.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/scenario/scenario.h"

namespace run {

// Empty if a run of the scenario is ready for these steps.
std::string why_too_late(const scenario::Scenario& running,
                         const std::vector<scenario::Step>& steps);

}  // namespace run
