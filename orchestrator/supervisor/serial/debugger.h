// SPDX-License-Identifier: Apache-2.0
// Lets a debugger outside the node stop its threads. A thread in a held call takes no signal but
// SIGKILL, so the debugger's SIGSTOP would never reach it. The supervisor therefore ends the call
// with a code for a restart: the thread stops, and makes the same call again when it goes on.
#pragma once

#include <vector>

#include "orchestrator/supervisor/serial/serial_supervisor.h"
#include "orchestrator/supervisor/serial/tasks.h"

namespace supervisor {

// Returns when no thread is stopped or about to stop, apart from one whose turn it is. Nothing else
// runs meanwhile, so virtual time stands still.
void yield_to_debugger(Tasks& tasks);

// Whether the thread's tracer is outside the node.
bool has_debugger(const Tasks& tasks, const Thread& thread);

std::vector<SerialSupervisor::LiveProcess> live_processes_of(Tasks& tasks);

}  // namespace supervisor
