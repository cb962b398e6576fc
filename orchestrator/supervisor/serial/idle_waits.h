// SPDX-License-Identifier: Apache-2.0
// Threads that wait by yielding, spinning or sleeping very briefly would make most of all calls.
// Linux may end each of these late, and so does the scheduler.
#pragma once

#include "orchestrator/supervisor/serial/tasks.h"
#include "orchestrator/supervisor/time/held_calls.h"

namespace supervisor {

// For sched_yield, and for a parked thread.
Blocking pause_after_yield(Thread& thread, const TimedCall& call);
// For each other call.
void end_yields(Thread& thread, const Served& served);

// Call it for each call that is about to be held.
void lengthen_sleep(const TimedCall& call, Blocking& blocking);

// Call it for each call of a Go program that is about to be held.
void adjust_go_waits(const Tasks& tasks, HeldCalls& held, const Thread& thread,
                     const TimedCall& call, Blocking& blocking);
// Call it for each thread that becomes ready.
void end_go_idleness(HeldCalls& held, const Thread& thread, Nanos now);

}  // namespace supervisor
