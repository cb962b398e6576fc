// SPDX-License-Identifier: Apache-2.0
// The shared memory of a node in real time. On separate machines, nodes can use one name for it.
#pragma once

#include <string>
#include <vector>

namespace node {

// Gives this process an empty /dev/shm and System V IPC of its own, as far as it is allowed to.
// Both vanish with its last child. The folders and programs in `needed`, and those of squall, stay
// visible if they are below /dev/shm. Call it before the process starts threads. Throws
// std::system_error.
void enter_own_shared_memory(std::vector<std::string> needed);

}  // namespace node
