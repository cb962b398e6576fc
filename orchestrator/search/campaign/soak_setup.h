// SPDX-License-Identifier: Apache-2.0
// Fits the options of a soak to this machine and to its kinds, before the first seed.
#pragma once

#include "orchestrator/search/campaign/calibration.h"
#include "orchestrator/search/campaign/soak_loop.h"

namespace search {

// Warns of the faults that the machine or the kind cannot carry out, and leaves them out.
void drop_impossible_faults(SoakOptions& options, report::ConsoleLog& console);

// Surveys the kinds of `sample`, and measures a time scale that they do not state. That is not part
// of the campaign's id: each shard measures another.
Calibration fit_to_kinds(SoakOptions& options, const scenario::Scenario& sample,
                         report::ConsoleLog& console);

}  // namespace search
