// SPDX-License-Identifier: Apache-2.0
// The clock of one node with all that follows it: readings, timed waits, timers and timestamps. It
// is the same in real time and under the scheduler.
#pragma once

#include "orchestrator/supervisor/time/held_calls.h"
#include "orchestrator/supervisor/time/timers.h"
#include "orchestrator/supervisor/time/timestamps.h"

namespace supervisor {

struct NodeClock {
  // Passes a call that has nothing to do with time. Throws Unreachable.
  Served serve(const TimedCall& call);
  // On the node's monotonic clock.
  std::optional<Nanos> next_deadline() const;

  Timestamps& timestamps;
  Timers timers;
  ClockPage page{};
  HeldCalls held{};
};

}  // namespace supervisor
