// SPDX-License-Identifier: Apache-2.0
// Measures the time scale of a kind that does not state it (scenario/time_scale.h). A short run
// isolates each node in turn, and the clients see how long the rest takes to serve them.
#pragma once

#include "orchestrator/engine/run_scenario.h"

namespace search {

struct Calibration {
  unsigned time_scale = 1;
  int exit_code = 0;        // unless 0, no scale is known, and the command ends with this code
  bool fails_over = false;  // the others served while each node in turn was cut off
  // Why the scale may hide a slow failover, for the end of the result; empty if nothing suggests
  // it.
  std::string doubt{};
};

// Prints the scale of each kind, and returns the largest. A wrong scale would let a wrong system
// pass, so there is no guess: if the run shows none, its folder is kept, and the user is asked for
// the scale. Only a kind without a driver, whose service is not judged, gets a default. `nodes` is
// the size of the largest cluster that will run.
Calibration calibrate(const std::vector<const scenario::NodeKind*>& kinds, unsigned nodes,
                      const engine::ScenarioRunOptions& options, report::ConsoleLog& console);

}  // namespace search
