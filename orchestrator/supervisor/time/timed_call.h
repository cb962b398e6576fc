// SPDX-License-Identifier: Apache-2.0
// One trapped system call that reads the time, sets a timer or waits.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include <poll.h>

#include "orchestrator/supervisor/call.h"
#include "orchestrator/supervisor/time/clock_page.h"

namespace cluster::supervision {

// The kernel turns these results into EINTR or into a restart of the call. Only a thread with a
// signal may get them.
inline constexpr int kRestartIfHandlerAsks = 512;  // ERESTARTSYS
inline constexpr int kRestartInAnyCase = 513;      // ERESTARTNOINTR
inline constexpr int kRestartIfNoHandler = 514;    // ERESTARTNOHAND

constexpr std::uint64_t bit_of_signal(int signal) {
  return signal >= 1 && signal <= 64 ? std::uint64_t{1} << (signal - 1) : 0;
}

struct TimedCall {
  std::uint64_t argument(std::size_t index) const { return request.notification.data.args[index]; }
  int integer(std::size_t index) const { return static_cast<int>(argument(index)); }

  Request& request;
  Syscall syscall = Syscall::foreign;
  Caller caller{0};
  pid_t process = 0;
  ClockUse use = ClockUse::real_time;
  ClockReading now{};
};

// A call that would block. The supervisor keeps its answer back, because it cannot change the
// timeout with which the kernel would wait.
struct Blocking {
  // Returns false if the caller has no such descriptor.
  bool watch(const Caller& caller, int fd, short events);
  void watch(Handle file, short events);
  bool has_ready_descriptor();

  Wait wait{};
  std::int64_t on_timeout = 0;        // the result
  int on_signal = EINTR;              // 0: only `awaited_signals` end it
  std::uint64_t awaited_signals = 0;  // they end it even if the thread blocks them
  bool is_served_again = false;  // when a descriptor is ready; otherwise the kernel performs it
  std::uint32_t futex_value = 0;
  std::vector<pollfd> descriptors{};
  std::vector<Handle> copies{};  // of the caller's descriptors
};

using Served = std::variant<Answer, Blocking>;

// For a result that no system call of the supervisor has given.
inline Answer result_of(std::int64_t value) {
  return {Answer::Kind::result, value};
}

timespec timespec_of(Nanos time);
timeval timeval_of(Nanos time);
// Nothing for a value that the kernel would reject. A time of centuries is clamped.
std::optional<Nanos> nanos_of(const timespec& time);
std::optional<Nanos> nanos_of(const timeval& time);
bool is_wall_clock(int clock);
bool is_cpu_clock(int clock);

// These throw Unreachable.

// clock_gettime, gettimeofday and time.
Answer serve_clock_read(const TimedCall& call);
// The sleeps, the waits for descriptors and signals, and FUTEX_WAIT.
Served serve_wait(const TimedCall& call);

// Writes what the kernel leaves in the caller's memory when such a wait ends without an event.
void store_empty_sets(const Caller& caller, const Request& request, Syscall syscall);
void store_time_left(const Caller& caller, const Request& request, Syscall syscall, Nanos left);

}  // namespace cluster::supervision
