// SPDX-License-Identifier: Apache-2.0
// The runs of `squall run`: all files in rounds, each round with the next seed.
#pragma once

#include "orchestrator/engine/suite/chosen_scenarios.h"

namespace engine {

// Prints each run, and then the caveats of the kinds that failed. Precondition: there is a file.
SuiteResult run_rounds(const std::vector<ScenarioFile>& files, const RunOptions& options,
                       const report::ConsoleStyle& style, report::ConsoleLog& console);

}  // namespace engine
