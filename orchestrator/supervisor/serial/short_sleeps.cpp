// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "orchestrator/supervisor/serial/idle_waits.h"

namespace supervisor {
namespace {

using std::chrono::microseconds;

constexpr unsigned kManyYields = 32;
constexpr microseconds kMinSleep{1000};

}  // namespace

// A thread that yields in a loop backs off exponentially, which at most doubles the length of its
// wait. Some loops yield a fixed number of times between pieces of work, so the backoff starts only
// after many yields.
Blocking pause_after_yield(Thread& thread, const TimedCall& call) {
  constexpr microseconds kFirstPause{50};
  constexpr unsigned kMaxDoublings = 8;
  constexpr unsigned kEndlessYields = 1000;
  const unsigned patience = thread.parked || thread.yields_when_idle ? 0 : kEndlessYields;
  const unsigned doublings =
      std::min(std::max(thread.yields++, patience) - patience, kMaxDoublings);
  const bool computes = thread.parked && !thread.parked->cycle;
  const Nanos pause = computes ? Nanos(Watchdog::kTimeSlice) : kFirstPause * (1 << doublings);
  return {.wait = {Deadline::after(call.now, pause)}, .on_signal = thread.parked ? EINTR : 0};
}

void end_yields(Thread& thread, const Served& served) {
  if (std::exchange(thread.yields, 0) >= kManyYields && thread.rule->handler == Handler::clock &&
      std::holds_alternative<Blocking>(served))
    thread.yields_when_idle = true;
}

void lengthen_sleep(const TimedCall& call, Blocking& blocking) {
  const bool sleeps =
      call.syscall == Syscall::nanosleep || call.syscall == Syscall::clock_nanosleep;
  if (!sleeps || !blocking.wait.deadline.value().is_relative) return;
  Nanos& end = blocking.wait.deadline->at;
  end = std::max(end, call.now.mono + kMinSleep);
}

}  // namespace supervisor
