// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/serial_calls.h"

#include <algorithm>
#include <array>

#include <fcntl.h>
#include <sys/file.h>

#include "orchestrator/supervisor/serial/deterministic_syscalls.h"
#include "orchestrator/supervisor/serial/watchdog.h"

namespace cluster::supervision {
namespace {

using std::chrono::microseconds;

// Go's sysmon thread sleeps for 20 microseconds in a loop, and would make most of all calls. Linux
// may end a sleep late, too.
constexpr microseconds kMinSleep{1000};
constexpr microseconds kTimeOfYield{50};
constexpr microseconds kLockInterval{1000};

// The first words of the kernel's struct aio_ring.
struct RingHead {
  std::uint32_t id = 0;
  std::uint32_t size = 0;
  std::uint32_t head = 0;
  std::uint32_t tail = 0;
};

Blocking pause_of(const TimedCall& call, Nanos time, bool is_served_again) {
  return {.wait = {Deadline::after(call.now, time)},
          .on_signal = 0,
          .is_served_again = is_served_again};
}

// The lock belongs to the open file, so the supervisor's copy can take it.
Served serve_flock(const TimedCall& call) {
  const std::optional<Handle> file = call.caller.fetch(call.integer(0));
  if (!file || (call.integer(1) & (LOCK_NB | LOCK_UN)) != 0 ||
      ::flock(file->get(), call.integer(1) | LOCK_NB) == 0 || errno != EWOULDBLOCK)
    return Answer::pass();
  Blocking blocking = pause_of(call, kLockInterval, true);
  blocking.on_signal = kRestartIfHandlerAsks;
  return blocking;
}

// Requests complete at once, so only another thread's io_submit ends the wait.
Served serve_io_getevents(const TimedCall& call) {
  const RingHead ring = call.caller.load<RingHead>(call.argument(0)).value_or(RingHead{});
  const std::optional<timespec> timeout = call.caller.load<timespec>(call.argument(4));
  const std::optional<Nanos> time = timeout ? nanos_of(*timeout) : std::nullopt;
  if (ring.size == 0 || (ring.tail + ring.size - ring.head) % ring.size >= call.argument(1) ||
      time == Nanos{})
    return Answer::pass();
  // A wait that ends early without events is no error.
  return pause_of(call, std::min<Nanos>(time.value_or(kLockInterval), kLockInterval), !time);
}

bool opens_for_change(const TimedCall& call) {
  return (call.integer(call.syscall == Syscall::open ? 1 : 2) & (O_CREAT | O_TRUNC)) != 0;
}

}  // namespace

Served SerialCalls::serve(Thread& thread, const TimedCall& call) {
  if (std::exchange(thread.process->has_new_program, false)) seed_new_program(call.caller, random_);
  if (may_wait_for_stream(call.syscall)) return serve_descriptor(thread, call);
  if (const std::optional<Answer> answer = serve_deterministic_syscall(call, random_))
    return *answer;
  if (std::optional<Served> served = processes_.serve(thread, call)) return *std::move(served);
  switch (call.syscall) {
    case Syscall::foreign:
      refuse_to_simulate(call.caller, "makes a system call of another architecture");
    case Syscall::open:
    case Syscall::openat:
      return opens_for_change(call) ? serve_on_disk(call) : Answer::pass();
    case Syscall::bind:
      return ports_.serve_bind(call);
    case Syscall::connect:
      return ports_.serve_connect(thread, call);
    case Syscall::flock:
      return serve_flock(call);
    case Syscall::io_getevents:
      return serve_io_getevents(call);
    case Syscall::yield:
      return pause_of(call, kTimeOfYield, false);
    default:
      return is_of_disk(call.syscall) ? serve_on_disk(call) : serve_by_clock(call);
  }
}

Served SerialCalls::serve_descriptor(Thread& thread, const TimedCall& call) {
  std::optional<Handle> file = call.caller.fetch(call.integer(0));
  if (!file) return Answer::pass();
  if (file->is_regular() || file->is_folder()) {
    const bool is_seen =
        call.syscall == Syscall::read ? disk_options_.sees_reads : is_of_disk(call.syscall);
    file.reset();
    return is_seen ? serve_on_disk(call) : Answer::pass();
  }
  if (const std::optional<Answer> answer = serve_random_device(call, *file, random_))
    return *answer;
  return serve_stream_call(thread, call, *std::move(file));
}

Served SerialCalls::serve_on_disk(const TimedCall& call) {
  const auto most = static_cast<std::uint64_t>(disk_options_.sync_latency.count());
  const Answer answer =
      disk_.serve(call.request, call.syscall, std::chrono::floor<microseconds>(call.now.mono),
                  microseconds(random_.between(most / 2, most)));
  if (answer.kind == Answer::Kind::hold) {
    Blocking blocking{.on_signal = 0, .is_served_again = true};
    if (call.request.wake_at() != node::kHangs) blocking.wait.deadline = {call.request.wake_at()};
    return blocking;
  }
  if (answer.kind != Answer::Kind::pass) return answer;
  if (call.syscall == Syscall::io_submit) {
    if (const std::optional<RingHead> ring = call.caller.load<RingHead>(call.argument(0)))
      submitted_ = {call.caller.thread(), call.argument(0), ring->tail, call.argument(1)};
  }
  // The model has made the data durable. No real disk needs to.
  const bool syncs_all = call.syscall == Syscall::sync || call.syscall == Syscall::syncfs;
  if (syncs_all || call.syscall == Syscall::msync) return result_of(0);
  if (call.syscall != Syscall::fsync) return answer;
  const std::optional<Handle> file = call.caller.fetch(call.integer(0));
  return file && (file->is_regular() || file->is_folder()) ? result_of(0) : answer;
}

Served SerialCalls::serve_by_clock(const TimedCall& call) {
  Served served = clock_.serve(call);
  auto* const blocking = std::get_if<Blocking>(&served);
  const bool sleeps =
      call.syscall == Syscall::nanosleep || call.syscall == Syscall::clock_nanosleep;
  if (sleeps && blocking != nullptr && blocking->wait.deadline->is_relative) {
    Nanos& end = blocking->wait.deadline->at;
    end = std::max(end, call.now.mono + kMinSleep);
  }
  return served;
}

// A request that the kernel has rejected never completes.
void SerialCalls::await_kernel() try {
  constexpr int kTimeoutMs = 2000;
  if (!submitted_) return;
  const Completions awaited = *std::exchange(submitted_, {});
  for (int waited = 0; waited < kTimeoutMs; ++waited) {
    const RingHead ring = Caller(awaited.tid).load<RingHead>(awaited.ring).value_or(RingHead{});
    if (ring.size == 0 || (ring.tail + ring.size - awaited.tail) % ring.size >= awaited.count)
      return;
    ::poll(nullptr, 0, 1);
  }
} catch (const Unreachable&) {  // the process has ended
}

}  // namespace cluster::supervision
