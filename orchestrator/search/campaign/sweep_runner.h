// SPDX-License-Identifier: Apache-2.0
// Runs a scenario once to find its points (sweep.h), then once for each point, and prints the table
// of their verdicts.
#pragma once

#include "orchestrator/search/campaign/search_options.h"

namespace search {

// Returns the exit code of the worst point.
int run_sweep(const SearchOptions& options, scenario::Scenario scenario,
              report::ConsoleLog& console);

}  // namespace search
