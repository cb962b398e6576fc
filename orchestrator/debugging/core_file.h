// SPDX-License-Identifier: Apache-2.0
// Has gdb write the core file of a process that goes on living.
#pragma once

#include <filesystem>

#include "orchestrator/inspect/inspector.h"

namespace debugging {

// `file` must not exist. Throws std::runtime_error.
void write_core_file(inspect::Inspector& inspector, raft::NodeId node, pid_t process,
                     const std::filesystem::path& file);

}  // namespace debugging
