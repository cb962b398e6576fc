// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/short_sleeps.h"

#include <algorithm>

namespace cluster::supervision {
namespace {

using std::chrono::microseconds;

constexpr unsigned kManyYields = 32;
constexpr microseconds kMinSleep{1000};
// Go's sysmon thread polls at intervals between these two. Its only urgent job is to let other
// goroutines run while one is in a long syscall.
constexpr microseconds kMinMonitorSleep{20};
constexpr microseconds kMaxMonitorSleep{10'000};

// The runtime's own waits give up their processor first.
bool may_stall_goroutines(const Thread& thread) {
  return thread.rule->handler != Handler::clock || thread.parked;
}

}  // namespace

// The pauses of a thread that only waits grow, so it notices the end of a wait at most as late as
// that has lasted. Some loops yield a fixed number of times before they go on with their work.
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

void adjust_sleeps(const Tasks& tasks, HeldCalls& held, const Thread& thread, const TimedCall& call,
                   Blocking& blocking) {
  Process& process = *thread.process;
  if (process.dozing_monitor == thread.id) process.dozing_monitor.reset();
  if (process.dozing_monitor && may_stall_goroutines(thread))
    held.serve_again(*std::exchange(process.dozing_monitor, {}));
  const bool sleeps =
      call.syscall == Syscall::nanosleep || call.syscall == Syscall::clock_nanosleep;
  if (!sleeps || !blocking.wait.deadline.value().is_relative) return;
  Nanos& end = blocking.wait.deadline->at;
  const auto is_stalled = [&](const auto& entry) {
    return entry.second.process == &process && may_stall_goroutines(entry.second) &&
           held.holds(entry.first);
  };
  const Nanos time = end - call.now.mono;
  const bool dozes = process.is_go && call.syscall == Syscall::nanosleep &&
                     time >= kMinMonitorSleep && time < kMaxMonitorSleep &&
                     std::ranges::none_of(tasks.threads(), is_stalled);
  if (dozes) process.dozing_monitor = thread.id;
  end = std::max(end, call.now.mono + (dozes ? kMaxMonitorSleep : kMinSleep));
}

}  // namespace cluster::supervision
