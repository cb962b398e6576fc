// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/time/node_clock.h"

#include "orchestrator/supervisor/socket_messages.h"
#include "orchestrator/supervisor/time/file_times.h"
#include "orchestrator/supervisor/time/vdso.h"

namespace supervisor {

Served NodeClock::serve(const TimedCall& call) {
  if (call.handler == Handler::timers) return timers.serve(call);
  if (call.handler == Handler::file_times) return serve_file_times(call, timestamps);
  if (call.handler == Handler::packet_times) return serve_packet_times(call, timestamps);
  switch (call.syscall) {
    case Syscall::from_vdso:
      if (call.argument(0) != static_cast<std::uint64_t>(VdsoRequest::page)) return result_of(0);
      return result_of(call.request.inject_fd(page.descriptor(), /*closes_on_exec=*/true));
    case Syscall::clock_gettime:
    case Syscall::gettimeofday:
    case Syscall::time:
      return serve_clock_read(call);
    case Syscall::adjtimex:
    case Syscall::clock_adjtime:
      return serve_adjtimex(call);
    case Syscall::futex:
      if (waits_on_futex(call.integer(1))) return serve_wait(call);
      return held.wake_futexes(call).value_or(Answer::pass());
    default:
      return serve_wait(call);
  }
}

std::optional<Nanos> NodeClock::next_deadline() const {
  const ClockReading now = page.read();
  const std::optional<Nanos> of_wait = held.next_deadline(now);
  const std::optional<Nanos> of_timer = timers.next_deadline(now);
  if (of_wait && of_timer) return std::min(*of_wait, *of_timer);
  return of_wait ? of_wait : of_timer;
}

}  // namespace supervisor
