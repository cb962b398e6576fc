// SPDX-License-Identifier: Apache-2.0
// The rules of the workload `watch` that concern revisions alone: a progress notification comes
// after all events up to its revision, and no revision goes back.
//
//   one stream gets: event 5, progress 7, event 8    pass
//   event 5, progress 7, event 6                     early_progress
//   event 5, progress 4                              revision_goes_back
#pragma once

#include "orchestrator/workloads/analysis.h"

namespace workloads {

// Adds their violations and their tallies.
void judge_revisions(const Record& record, Analysis& analysis);

}  // namespace workloads
