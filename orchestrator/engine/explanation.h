// SPDX-License-Identifier: Apache-2.0
// Gathers all that explains a run. Nothing here changes the verdict.
#pragma once

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/scenario.h"

namespace engine {

using Clues = std::vector<checks::Clue>;

// The clues from all sources, in the order in which they are shown. `scenario` may be null, as for
// a stored run whose kind is gone; the clues that depend on the kind are then missing.
Clues clues_for(const checks::Result& result, const std::filesystem::path& folder,
                const scenario::Scenario* scenario);

Clues from_source(Clues clues, checks::Clue::Source source);
// Lines for the terminal. The clues from the wire are a part of the verdict's own account.
std::string text_of(const Clues& clues);

// Adds the servers' own complaints to the harness error.
void explain_error(const scenario::Scenario& scenario, bool simulate, FinishedRun& run);
// The faults that had begun when the run failed. Empty unless it failed, and has files.
std::optional<std::vector<std::string>> faults_before_failure(const FinishedRun& run);

}  // namespace engine
