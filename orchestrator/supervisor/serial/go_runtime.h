// SPDX-License-Identifier: Apache-2.0
// The polling of Go's runtime would make a third of a server's calls. Its sysmon thread has two
// urgent jobs: to take the processor from a goroutine that blocks in a syscall, and to preempt one
// that runs for long. So sysmon dozes unless one of them may be due. Linux may end any wait late.
#pragma once

#include "orchestrator/supervisor/serial/tasks.h"
#include "orchestrator/supervisor/time/held_calls.h"

namespace supervisor {

// Call it for each call of a Go program that is about to be held.
void adjust_go_waits(const Tasks& tasks, HeldCalls& held, const Thread& thread,
                     const TimedCall& call, Blocking& blocking);
// Call it for each thread that becomes ready.
void end_go_idleness(HeldCalls& held, const Thread& thread, Nanos now);

}  // namespace supervisor
