// SPDX-License-Identifier: Apache-2.0
// Runs gdb on a process of a node.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "orchestrator/inspect/inspector.h"

namespace inspect {

// The path of a program on PATH; empty if it is not installed.
std::string find_tool(const std::string& name);
// A path by which this process can open the executable of another.
std::string executable_of(pid_t process);

// The command that attaches gdb. Further options may follow.
std::vector<std::string> gdb_command(pid_t process);

struct GdbOutput {
  bool has_succeeded = false;
  std::string text{};  // of the commands; after a failure, all that gdb has printed
};
// Attaches, runs the commands, and detaches. Precondition: gdb is installed.
GdbOutput run_gdb(Inspector& inspector, raft::NodeId node, pid_t process,
                  const std::vector<std::string>& commands, std::chrono::seconds limit);

}  // namespace inspect
