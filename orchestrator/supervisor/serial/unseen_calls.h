// SPDX-License-Identifier: Apache-2.0
// Syscalls whose results depend on the kernel or the file system. They are served as they come, and
// are no scheduling points, so a run does not depend on how many of them a program makes.
#pragma once

#include <span>

#include "orchestrator/supervisor/call.h"
#include "orchestrator/supervisor/filter.h"

namespace supervisor {

// For a call of Handler::unseen. It sends the answer.
void serve_unseen_call(const Request& request, Syscall call, const Filter& filter);

// Puts the records of getdents64 in the order of their names' hashes, as ext4 does with a secret of
// its own. Alphabetical order would hide the bug of a server that relies on it.
void shuffle_directory_entries(std::span<char> records);

}  // namespace supervisor
