// SPDX-License-Identifier: Apache-2.0
// One trapped system call that reads the time, sets a timer or waits.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <variant>
#include <vector>

#include <poll.h>

#include "orchestrator/supervisor/call.h"
#include "orchestrator/supervisor/time/clock_page.h"

namespace supervisor {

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
  Handler handler = Handler::clock;
  pid_t memory = process;  // the same for processes that share their address space
};

// A call that would block. The supervisor keeps its answer back, because it cannot change the
// timeout with which the kernel would wait.
struct Blocking {
  // Returns false if the caller has no such descriptor. poll() also reports hang-ups and errors,
  // but only the events of `ending` end the wait.
  bool watch(const Caller& caller, int fd, short events, short ending = -1);
  void watch(SharedOpenFile file, short events, short ending = -1);
  bool has_ready_descriptor();
  // Takes the results of a poll() of `descriptors`.
  bool is_ended_by(std::span<const pollfd> polled);

  Wait wait{};
  std::int64_t on_timeout = 0;        // the result
  int on_signal = EINTR;              // 0: only `awaited_signals` end it
  std::int64_t transferred = 0;       // unless it is 0, the result after a signal or a timeout
  std::uint64_t control_size_at = 0;  // a msg_controllen, which is 0 with that result
  std::uint64_t awaited_signals = 0;  // they end it even if the thread blocks them
  bool is_served_again = false;  // when a descriptor is ready; otherwise the kernel performs it
  bool takes_events = false;     // of an epoll_wait: the supervisor performs it after its wait
  std::uint32_t futex_value = 0;
  std::vector<pollfd> descriptors{};
  struct Watched {
    SharedOpenFile file;
    short ending = 0;
  };
  std::vector<Watched> watched{};  // one for each of `descriptors`
};

using Served = std::variant<Answer, Blocking>;

// The wait of a call that is served again when the file is ready, with the timeout of a socket.
Blocking until_ready(const TimedCall& call, SharedOpenFile file, short events);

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
bool waits_on_futex(int operation);

// These throw Unreachable.

// clock_gettime, gettimeofday and time.
Answer serve_clock_read(const TimedCall& call);
// adjtimex and clock_adjtime.
Answer serve_adjtimex(const TimedCall& call);
// The sleeps, the waits for descriptors and signals, and FUTEX_WAIT.
Served serve_wait(const TimedCall& call);

// Performs an epoll_wait on the file that it has waited for, whatever its descriptor stands for
// now. Returns 0 if there is no event.
std::int64_t take_epoll_events(const Caller& caller, const Request& request, const OpenFile& epoll);

// Writes what the kernel leaves in the caller's memory when such a wait ends without an event.
void store_empty_sets(const Caller& caller, const Request& request, Syscall syscall);
void store_time_left(const Caller& caller, const Request& request, Syscall syscall, Nanos left);

}  // namespace supervisor
