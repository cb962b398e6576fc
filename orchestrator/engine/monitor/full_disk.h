// SPDX-License-Identifier: Apache-2.0
// A run that fills the host's disk says nothing about the system under test.
#pragma once

#include "orchestrator/evidence/run_folder.h"

namespace engine {

// Throws HarnessError if the disk of the run has no space left. A failed allocation leaves its
// space free, so it also throws if little is left and a node has reported a full disk, unless a
// disk fault explains that report. With much space left, a node's words count for nothing.
void throw_if_disk_was_full(const evidence::RunFolder& folder, unsigned nodes, bool has_fault);

}  // namespace engine
