// SPDX-License-Identifier: Apache-2.0
// A call that the kernel is sure to reject, or that would not block, is passed on.
#include "orchestrator/supervisor/time/timed_call.h"

#include <algorithm>
#include <array>
#include <ctime>

#include <linux/futex.h>
#include <sys/epoll.h>
#include <sys/time.h>
#include <sys/timex.h>

namespace supervisor {
namespace {

using std::chrono::seconds;

constexpr seconds kMaxTimedWait{4'500'000'000};  // its nanoseconds leave room for a sum
static_assert(std::chrono::sys_seconds(kMaxTimedWait) >
                  std::chrono::sys_days(std::chrono::year(2110) / 1 / 1),
              "an absolute deadline after the last `start_date` must not be cut");
constexpr std::uint64_t kMaxPolledFds = 1 << 20;

// Sets the deadline from the caller's timespec or timeval. Returns false if that is not valid.
template <class Time>
bool load_deadline(const TimedCall& call, std::uint64_t address, Blocking& blocking,
                   std::optional<int> absolute_clock = {}) {
  if (address == 0) return true;
  const std::optional<Time> given = call.caller.load<Time>(address);
  const std::optional<Nanos> time = given ? nanos_of(*given) : std::nullopt;
  if (!time) return false;
  blocking.wait.deadline = absolute_clock ? Deadline{*time, is_wall_clock(*absolute_clock)}
                                          : Deadline::after(call.now, *time);
  return true;
}

void set_milliseconds(const TimedCall& call, int timeout, Blocking& blocking) {
  if (timeout >= 0)
    blocking.wait.deadline = Deadline::after(call.now, std::chrono::milliseconds(timeout));
}

// A wait with a signal mask of its own, or for signals. Returns false if it would end at once.
bool await_signals(const TimedCall& call, std::uint64_t signals, Blocking& blocking) {
  blocking.awaited_signals = signals;
  const Caller::Signals now = call.caller.signals();
  return (now.pending() & signals) == 0;
}

bool load_mask(const TimedCall& call, std::uint64_t address, Blocking& blocking) {
  if (address == 0) return true;
  const std::optional<std::uint64_t> mask = call.caller.load<std::uint64_t>(address);
  blocking.on_signal = 0;
  return mask && await_signals(call, ~*mask, blocking);
}

bool decode_sleep(const TimedCall& call, Blocking& blocking) {
  blocking.on_signal = kRestartIfNoHandler;
  if (call.syscall == Syscall::nanosleep)
    return call.argument(0) != 0 && load_deadline<timespec>(call, call.argument(0), blocking);
  const int clock = call.integer(0);
  const bool is_absolute = (call.integer(1) & TIMER_ABSTIME) != 0;
  return !is_cpu_clock(clock) && call.argument(2) != 0 &&
         load_deadline<timespec>(call, call.argument(2), blocking,
                                 is_absolute ? std::optional(clock) : std::nullopt);
}

bool decode_futex(const TimedCall& call, Blocking& blocking) {
  const int operation = call.integer(1);
  const bool has_bits = (operation & FUTEX_CMD_MASK) == FUTEX_WAIT_BITSET;
  const int clock = (operation & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  blocking.futex_value = static_cast<std::uint32_t>(call.argument(2));
  blocking.wait.futex = {(operation & FUTEX_PRIVATE_FLAG) != 0 ? call.memory : Futex::kShared,
                         call.argument(0),
                         has_bits ? static_cast<std::uint32_t>(call.argument(5)) : UINT32_MAX};
  blocking.on_timeout = -ETIMEDOUT;
  if (call.argument(3) == 0) blocking.on_signal = kRestartIfHandlerAsks;
  return load_deadline<timespec>(call, call.argument(3), blocking,
                                 has_bits ? std::optional(clock) : std::nullopt);
}

bool decode_epoll(const TimedCall& call, Blocking& blocking) {
  set_milliseconds(call, call.integer(3), blocking);
  blocking.takes_events = call.use == ClockUse::virtual_time;
  return call.integer(2) > 0 && blocking.watch(call.caller, call.integer(0), POLLIN) &&
         (call.syscall == Syscall::epoll_wait || load_mask(call, call.argument(4), blocking));
}

std::optional<std::vector<pollfd>> load_polled(const Caller& caller, const seccomp_data& data) {
  const auto count = static_cast<std::uint32_t>(data.args[1]);
  if (count > kMaxPolledFds) return std::nullopt;
  std::vector<pollfd> polled(count);
  if (!caller.read(data.args[0], polled.data(), count * sizeof(pollfd))) return std::nullopt;
  return polled;
}

bool decode_poll(const TimedCall& call, Blocking& blocking) {
  blocking.on_signal = kRestartIfNoHandler;
  if (call.syscall == Syscall::poll) {
    set_milliseconds(call, call.integer(2), blocking);
  } else if (!load_deadline<timespec>(call, call.argument(2), blocking) ||
             !load_mask(call, call.argument(3), blocking)) {
    return false;
  }
  const auto polled = load_polled(call.caller, call.request.notification.data);
  return polled && std::ranges::all_of(*polled, [&](const pollfd& one) {
           return one.fd < 0 || blocking.watch(call.caller, one.fd, one.events);
         });
}

std::vector<std::uint64_t> empty_set_of(std::uint64_t descriptors) {
  return std::vector<std::uint64_t>((std::min(descriptors, kMaxPolledFds) + 63) / 64);
}

bool decode_select(const TimedCall& call, Blocking& blocking) {
  blocking.on_signal = kRestartIfNoHandler;
  const int count = call.integer(0);
  if (count < 0) return false;
  if (call.syscall == Syscall::select) {
    if (!load_deadline<timeval>(call, call.argument(4), blocking)) return false;
  } else {
    const std::uint64_t mask = call.caller.load<std::uint64_t>(call.argument(5)).value_or(0);
    if (!load_deadline<timespec>(call, call.argument(4), blocking) ||
        !load_mask(call, mask, blocking))
      return false;
  }
  constexpr std::array<short, 3> kEventsOfSets{POLLIN, POLLOUT, POLLPRI};
  constexpr std::array<short, 3> kEndingsOfSets{POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR,
                                                POLLPRI};  // as in select(2)
  std::vector<std::uint64_t> words = empty_set_of(static_cast<std::uint64_t>(count));
  for (std::size_t set = 0; set < kEventsOfSets.size(); ++set) {
    if (call.argument(1 + set) == 0) continue;
    if (!call.caller.read(call.argument(1 + set), words.data(), words.size() * sizeof words[0]))
      return false;
    for (std::size_t fd = 0; fd < words.size() * 64 && std::cmp_less(fd, count); ++fd) {
      if ((words[fd / 64] >> fd % 64 & 1) != 0 &&
          !blocking.watch(call.caller, static_cast<int>(fd), kEventsOfSets.at(set),
                          kEndingsOfSets.at(set)))
        return false;
    }
  }
  return true;
}

bool decode_signal_wait(const TimedCall& call, Blocking& blocking) {
  blocking.on_timeout = -EAGAIN;
  const std::optional<std::uint64_t> signals = call.caller.load<std::uint64_t>(call.argument(0));
  return signals && load_deadline<timespec>(call, call.argument(2), blocking) &&
         await_signals(call, *signals, blocking);
}

// Returns false if the kernel should perform the call.
bool decode_wait(const TimedCall& call, Blocking& blocking) {
  switch (call.syscall) {
    case Syscall::nanosleep:
    case Syscall::clock_nanosleep:
      return decode_sleep(call, blocking);
    case Syscall::futex:
      return decode_futex(call, blocking);
    case Syscall::epoll_wait:
    case Syscall::epoll_pwait:
      return decode_epoll(call, blocking);
    case Syscall::poll:
    case Syscall::ppoll:
      return decode_poll(call, blocking);
    case Syscall::select:
    case Syscall::pselect:
      return decode_select(call, blocking);
    case Syscall::sigtimedwait:
      return decode_signal_wait(call, blocking);
    case Syscall::sigsuspend:
      return call.argument(0) != 0 && load_mask(call, call.argument(0), blocking);
    case Syscall::pause:
      blocking.on_signal = kRestartIfNoHandler;
      return true;
    default:
      return false;
  }
}

}  // namespace

bool Blocking::watch(const Caller& caller, int fd, short events, short ending) {
  SharedOpenFile file = caller.open_file(fd);
  if (!file) return false;
  watch(std::move(file), events, ending);
  return true;
}

void Blocking::watch(SharedOpenFile file, short events, short ending) {
  descriptors.push_back({file->get(), events, 0});
  watched.push_back({std::move(file), static_cast<short>(ending | POLLNVAL)});
}

bool Blocking::has_ready_descriptor() {
  int ready = 0;
  while (!descriptors.empty() && (ready = ::poll(descriptors.data(), descriptors.size(), 0)) < 0) {
    if (errno != EINTR) checked(-1, "poll");
  }
  return ready > 0 && is_ended_by(descriptors);
}

bool Blocking::is_ended_by(std::span<const pollfd> polled) {
  bool is_ended = false;
  for (std::size_t i = 0; i < descriptors.size(); ++i) {
    const bool ends = (polled[i].revents & watched[i].ending) != 0;
    // A hang-up lasts, and would end each further poll.
    if (!ends && polled[i].revents != 0) descriptors[i].fd = -1;
    is_ended = is_ended || ends;
  }
  return is_ended;
}

Blocking until_ready(const TimedCall& call, SharedOpenFile file, short events) {
  Blocking blocking{.on_signal = kRestartIfHandlerAsks, .is_served_again = true};
  const timeval limit =
      file->is_socket() ? file->socket_option<timeval>(events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO)
                        : timeval{};
  if (const Nanos time = nanos_of(limit).value_or(Nanos{}); time != Nanos{}) {
    blocking.wait.deadline = Deadline::after(call.now, time);
    blocking.on_timeout = -EAGAIN;
    blocking.on_signal = EINTR;
  }
  blocking.watch(std::move(file), events);
  return blocking;
}

timespec timespec_of(Nanos time) {
  return {time / seconds(1), (time % seconds(1)).count()};
}

timeval timeval_of(Nanos time) {
  return {time / seconds(1), time % seconds(1) / std::chrono::microseconds(1)};
}

std::optional<Nanos> nanos_of(const timespec& time) {
  if (time.tv_sec < 0 || time.tv_nsec < 0 || Nanos(time.tv_nsec) >= seconds(1)) return std::nullopt;
  return std::min(seconds(time.tv_sec), kMaxTimedWait) + Nanos(time.tv_nsec);
}

std::optional<Nanos> nanos_of(const timeval& time) {
  constexpr long kPerSecond = 1'000'000;
  if (time.tv_usec < 0 || time.tv_sec < 0) return std::nullopt;
  return nanos_of(timespec{std::min(time.tv_sec, kMaxTimedWait.count()) + time.tv_usec / kPerSecond,
                           time.tv_usec % kPerSecond * 1000});
}

bool is_cpu_clock(int clock) {
  return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

bool is_wall_clock(int clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ||
         clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
}

bool waits_on_futex(int operation) {
  const int command = operation & FUTEX_CMD_MASK;
  return command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET;
}

Answer serve_adjtimex(const TimedCall& call) {
  const bool names_clock = call.syscall == Syscall::clock_adjtime;
  if (names_clock && call.integer(0) != CLOCK_REALTIME) return Answer::error(EOPNOTSUPP);
  const std::uint64_t address = call.argument(names_clock ? 1 : 0);
  std::optional<timex> state = call.caller.load<timex>(address);
  if (!state) return Answer::error(EFAULT);
  if (state->modes != 0 && state->modes != ADJ_OFFSET_SS_READ) return Answer::error(EPERM);
  int result = TIME_OK;
  if (call.use == ClockUse::real_time) {
    result = checked(::adjtimex(&*state), "adjtimex");
  } else {
    // A synchronized clock. The units are microseconds.
    *state = {};
    state->maxerror = state->esterror = 1000;
    state->status = STA_PLL;
    state->precision = 1;
    state->tick = 10'000;
  }
  state->time = timeval_of(call.now.wall());
  if ((state->status & STA_NANO) != 0) state->time.tv_usec = timespec_of(call.now.wall()).tv_nsec;
  return result_of(call.caller.store(address, *state) ? result : -EFAULT);
}

Answer serve_clock_read(const TimedCall& call) {
  const auto stored = [&call](std::size_t argument, const auto& value, std::int64_t result = 0) {
    const bool is_stored =
        call.argument(argument) == 0 || call.caller.store(call.argument(argument), value);
    return result_of(is_stored ? result : -EFAULT);
  };
  const Nanos wall = call.now.wall();
  if (call.syscall == Syscall::time) return stored(0, wall / seconds(1), wall / seconds(1));
  if (call.syscall == Syscall::gettimeofday) return stored(0, timeval_of(wall));
  const int clock = call.integer(0);
  if (clock > CLOCK_TAI || (is_cpu_clock(clock) && call.use == ClockUse::real_time))
    return Answer::pass();
  // In virtual time, each thread seems to take a hundredth of a CPU.
  if (is_cpu_clock(clock)) return stored(1, timespec_of(call.now.mono / 100));
  return stored(1, timespec_of(is_wall_clock(clock) ? wall : call.now.mono));
}

Served serve_wait(const TimedCall& call) {
  Blocking blocking;
  if (!decode_wait(call, blocking)) return Answer::pass();
  // The scheduler polls all held calls next, and most have nothing yet.
  if (!blocking.takes_events && blocking.has_ready_descriptor()) return Answer::pass();
  if (!blocking.wait.futex) return blocking;
  const auto value = call.caller.load<std::uint32_t>(blocking.wait.futex->address);
  if (value != blocking.futex_value) return Answer::error(value ? EAGAIN : EFAULT);
  return blocking;
}

std::int64_t take_epoll_events(const Caller& caller, const Request& request,
                               const OpenFile& epoll) {
  constexpr int kMaxEvents = 1 << 20;  // a process usually has fewer descriptors
  thread_local std::vector<epoll_event> events;
  const auto& arguments = request.notification.data.args;
  const int wanted = std::min(static_cast<int>(arguments[2]), kMaxEvents);
  events.resize(std::max(events.size(), static_cast<std::size_t>(wanted)));
  const int count = ::epoll_wait(epoll.get(), events.data(), wanted, 0);
  if (count <= 0) return count < 0 ? -errno : 0;
  const std::size_t bytes = static_cast<std::size_t>(count) * sizeof(epoll_event);
  return caller.write(arguments[1], events.data(), bytes) ? count : -EFAULT;
}

void store_empty_sets(const Caller& caller, const Request& request, Syscall syscall) {
  const seccomp_data& data = request.notification.data;
  if (syscall == Syscall::poll || syscall == Syscall::ppoll) {
    std::vector<pollfd> polled = load_polled(caller, data).value_or(std::vector<pollfd>());
    for (pollfd& one : polled)
      one.revents = 0;
    caller.write(data.args[0], polled.data(), polled.size() * sizeof(pollfd));
  } else if (syscall == Syscall::select || syscall == Syscall::pselect) {
    const std::vector<std::uint64_t> words = empty_set_of(static_cast<std::uint32_t>(data.args[0]));
    for (const std::uint64_t set : {data.args[1], data.args[2], data.args[3]}) {
      if (set != 0) caller.write(set, words.data(), words.size() * sizeof words[0]);
    }
  }
}

void store_time_left(const Caller& caller, const Request& request, Syscall syscall, Nanos left) {
  const auto& arguments = request.notification.data.args;
  if (syscall == Syscall::select) {
    caller.store(arguments[4], timeval_of(left));
    return;
  }
  std::uint64_t address = 0;
  if (syscall == Syscall::pselect) address = arguments[4];
  if (syscall == Syscall::ppoll) address = arguments[2];
  // A sleep that has ended leaves its argument alone.
  if (syscall == Syscall::nanosleep && left > Nanos{}) address = arguments[1];
  if (syscall == Syscall::clock_nanosleep && left > Nanos{} && (arguments[1] & TIMER_ABSTIME) == 0)
    address = arguments[3];
  if (address != 0) caller.store(address, timespec_of(left));
}

}  // namespace supervisor
