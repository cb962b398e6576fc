// SPDX-License-Identifier: Apache-2.0
// Asks the parts of report/why/ about a run that did not pass. Nothing here changes the verdict.
#pragma once

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/scenario.h"

namespace engine {

// Adds the servers' own complaints to the harness error.
void explain_error(const scenario::Scenario& scenario, bool simulate, FinishedRun& run);
// Sets `reason`, `faults`, `caveats` and `stuck`.
void explain_verdict(const scenario::Scenario& scenario, bool simulate, FinishedRun& run);

}  // namespace engine
