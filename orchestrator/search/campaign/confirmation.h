// SPDX-License-Identifier: Apache-2.0
// Repeats a scenario after a fix, until enough runs have passed or one fails.
#pragma once

#include "orchestrator/search/campaign/failure.h"
#include "orchestrator/search/campaign/search_options.h"

namespace search {

// `rate` is that before the fix, on the cluster of the options. Returns the exit code.
int run_until_confirmed(const SearchOptions& options, const std::filesystem::path& file,
                        const scenario::Scenario& scenario, const Rate& rate,
                        report::ConsoleLog& console);

}  // namespace search
