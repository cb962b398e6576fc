// SPDX-License-Identifier: Apache-2.0
// The stacks of all threads or goroutines of a node. squall reads those of Go itself, asks a JVM
// for a thread dump, and uses gdb for all others. The processes go on unharmed.
#pragma once

#include <string>

#include "orchestrator/inspect/inspector.h"

namespace inspect {

struct Stacks {
  std::string text{};       // it says why a stack is missing
  bool is_complete = true;  // no stack is missing
};

// A JVM needs a few milliseconds of the cluster's time for its dump.
Stacks stacks_of(Inspector& inspector, raft::NodeId node);

bool is_jvm(const Process& process);

}  // namespace inspect
