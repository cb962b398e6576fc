// SPDX-License-Identifier: Apache-2.0
// The stacks of all threads or goroutines of a node. squall reads those of Go itself, asks a JVM
// for a thread dump, and uses gdb for all others. The processes go on unharmed.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "orchestrator/inspect/go_binary.h"
#include "orchestrator/inspect/inspector.h"

namespace inspect {

struct Stacks {
  std::string text{};       // it says why a stack is missing
  bool is_complete = true;  // no stack is missing
};

// A JVM needs a few milliseconds of the cluster's time for its dump.
Stacks stacks_of(Inspector& inspector, raft::NodeId node);

bool is_jvm(const Process& process);

// Reads the stacks of goroutines from the memory of a process. Delve would need debug information,
// which distributions strip, and the dump on SIGQUIT ends the process.
using ThreadPosition = supervisor::cpu::Position;

// A paragraph for each different stack; empty if the runtime has none yet. The process must not
// run. `threads` tell where its running goroutines are.
std::string goroutine_stacks(pid_t process, const GoBinary& binary,
                             const std::vector<ThreadPosition>& threads);

}  // namespace inspect
