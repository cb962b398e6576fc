// SPDX-License-Identifier: Apache-2.0
// A run on a full disk of the machine says nothing about the system under test.
#pragma once

#include "orchestrator/evidence/run_folder.h"

namespace commands {

// Throws HarnessError if the disk of the run has no room left, or if a node has said so: a failed
// allocation leaves the room free. Under a supervisor the nodes' words may come from disk_full and
// do not count; the supervisor notices a real lack of room itself.
void throw_if_disk_was_full(const evidence::RunFolder& folder, unsigned nodes, bool is_supervised);

}  // namespace commands
