// SPDX-License-Identifier: Apache-2.0
// Measures the time scale of a kind that does not state it (scenario/time_scale.h). A short run
// cuts the presumed leader off, and the clients see how long the others take to serve them.
#pragma once

#include "orchestrator/engine/run_scenario.h"

namespace commands {

struct Calibration {
  unsigned time_scale = 1;
  int signal = 0;  // that interrupted the run
};

// Prints the result. A kind that fails here gets the scale 1: the runs that follow say why.
Calibration calibrate(const scenario::NodeKind& kind, unsigned nodes, bool simulate,
                      report::ConsoleLog& console);

// The clusters of a stretched scenario are idle most of the time, so several can run at once.
unsigned jobs_for_stretched(const scenario::Scenario& scenario);

}  // namespace commands
