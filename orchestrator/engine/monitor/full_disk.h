// SPDX-License-Identifier: Apache-2.0
// A run that fills the host's disk says nothing about the system under test.
#pragma once

#include "orchestrator/evidence/run_folder.h"

namespace engine {

// Throws HarnessError if the disk of the run has no space left, or if a node has said so: a failed
// allocation leaves the space free. Their output may come from disk_full under a supervisor, and
// never overrules a failure.
void throw_if_disk_was_full(const evidence::RunFolder& folder, unsigned nodes, bool ignores_output);

}  // namespace engine
