// SPDX-License-Identifier: Apache-2.0
// The calls that wait for something which no descriptor shows: children, locks, System V and POSIX
// queues, and the other end of a FIFO. Each is tried in its non-blocking form, until it succeeds.
#pragma once

#include "orchestrator/supervisor/serial/tasks.h"
#include "orchestrator/supervisor/time/held_calls.h"

namespace supervisor {

// For the calls of Handler::retried. Serve a wait for a child again whenever one may have changed.
Served serve_retried_call(Tasks& tasks, HeldCalls& held, Thread& thread, const TimedCall& call);

// For open and openat. Nothing unless the call waits for the other end of a FIFO.
std::optional<Served> serve_fifo_open(Thread& thread, const TimedCall& call);

}  // namespace supervisor
