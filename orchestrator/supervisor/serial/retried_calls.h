// SPDX-License-Identifier: Apache-2.0
// The calls that wait for something which no descriptor shows: children, locks, System V and POSIX
// queues, and the other end of a FIFO. Each is tried in its non-blocking form, until it succeeds.
#pragma once

#include <cstdint>

#include "orchestrator/supervisor/serial/tasks.h"
#include "orchestrator/supervisor/time/held_calls.h"

namespace supervisor {

// For the calls of Handler::retried. Serve a wait for a child again whenever one may have changed.
Served serve_retried_call(Tasks& tasks, HeldCalls& held, Thread& thread, const TimedCall& call);

// For open and openat. Nothing unless the call waits for the other end of a FIFO.
std::optional<Served> serve_fifo_open(Thread& thread, const TimedCall& call);

// The first words of the kernel's struct aio_ring, which a process has at the address that is its
// AIO context. The kernel completes the requests of io_submit there.
struct AioRing {
  std::uint32_t completed_since(std::uint32_t place) const { return (tail + size - place) % size; }

  std::uint32_t id = 0;
  std::uint32_t size = 0;
  std::uint32_t head = 0;
  std::uint32_t tail = 0;
};

}  // namespace supervisor
