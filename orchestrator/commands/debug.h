// SPDX-License-Identifier: Apache-2.0
// `squall debug`: replays a simulated run, stops it, and looks inside a node.
#pragma once

#include <string>

#include "orchestrator/debugging/debug_request.h"

namespace commands {

// Returns the exit code. `commit` is the one that squall was built from.
int debug_run(const debugging::Request& request, const std::string& commit);

}  // namespace commands
