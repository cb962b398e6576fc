// SPDX-License-Identifier: Apache-2.0
// Measures the time scale of a kind that does not state it (scenario/time_scale.h). A short run
// cuts one node after the other off, and the clients see how long the rest takes to serve them.
#pragma once

#include "orchestrator/engine/run_scenario.h"

namespace commands {

struct Calibration {
  unsigned time_scale = 1;
  int signal = 0;  // that interrupted the run
};

// Prints the scale of each kind, and returns the largest. A kind that fails here gets the scale 1:
// the runs that follow say why. `nodes` is the size of the largest cluster that will run.
Calibration calibrate(const std::vector<const scenario::NodeKind*>& kinds, unsigned nodes,
                      bool simulate, report::ConsoleLog& console);

}  // namespace commands
