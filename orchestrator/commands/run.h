// SPDX-License-Identifier: Apache-2.0
// `squall run`: reads scenarios and runs them. suite.h performs many runs.
#pragma once

#include "orchestrator/engine/suite/suite.h"

namespace commands {

// Returns the exit code of the worst run.
int run(engine::RunOptions options);
// Prints the path of each scenario but for built-in ones that would be skipped.
int list_chosen(const engine::RunOptions& options);

}  // namespace commands
