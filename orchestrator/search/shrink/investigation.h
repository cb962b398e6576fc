// SPDX-License-Identifier: Apache-2.0
// Investigates a failure, for `squall shrink` and `squall soak`. It measures how often the failure
// recurs, writes the smallest failing scenario to shrunk.yaml, finds the point of no return, and
// repeats the failure on real processes. docs/searching.md has an example.
#pragma once

#include "orchestrator/search/campaign/campaign.h"
#include "orchestrator/search/campaign/search_options.h"

namespace search {

// Writes its files into the folder of `failure`, a run of this scenario. Returns the signal that
// interrupted it, or 0.
int investigate(const scenario::Scenario& scenario, const Trial& failure,
                const SearchOptions& options, report::ConsoleLog& console);

}  // namespace search
