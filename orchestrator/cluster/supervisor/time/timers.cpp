// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/supervisor/time/timers.h"

#include <algorithm>
#include <csignal>

#include <sys/ioctl.h>
#include <sys/time.h>
#include <sys/timerfd.h>

namespace cluster::supervision {
namespace {

// TFD_IOC_SET_TICKS. Its header collides with those of the C library.
constexpr unsigned long kSetTicks = _IOW('T', 0, std::uint64_t);

bool is_timer(const Caller& caller, int fd) {
  return caller.path_of(fd) == "anon_inode:[timerfd]";
}

int clock_of_timer(const Caller& caller, int fd) {
  constexpr std::string_view kKey = "clockid:";
  const std::string text = caller.text_of("fdinfo/" + std::to_string(fd));
  const std::size_t at = text.find(kKey);
  return at == std::string::npos ? CLOCK_MONOTONIC : std::stoi(text.substr(at + kKey.size()));
}

// Returns false if the process has closed the timer.
bool set_ticks(pid_t process, int fd, std::uint64_t ticks) try {
  const Caller owner(process);
  const std::optional<Handle> timer = is_timer(owner, fd) ? owner.fetch(fd) : std::nullopt;
  if (timer) checked(::ioctl(timer->get(), kSetTicks, &ticks), "fire a timerfd");
  return timer.has_value();
} catch (const Unreachable&) {
  return false;
}

Deadline deadline_after(const TimedCall& call, Nanos time) {
  return {time == Nanos{} ? time : call.now.mono + time};
}

}  // namespace

Timers::Setting Timers::setting_of(const TimedCall& call, int fd) const {
  for (const Timer& timer : timers_) {
    if (timer.process == call.process && timer.fd == fd)
      return {timer.interval, std::max(timer.deadline.on_mono(call.now) - call.now.mono, Nanos(1))};
  }
  return {};
}

Timers::Setting Timers::set(const TimedCall& call, Timer timer) {
  const Setting before = setting_of(call, timer.fd);
  std::erase_if(timers_, [&timer](const Timer& one) {
    return one.process == timer.process && one.fd == timer.fd;
  });
  if (timer.deadline.at == Nanos{}) return before;
  if (timer.fd == kAlarm) timer.pidfd = open_pidfd(timer.process);
  timers_.push_back(std::move(timer));
  return before;
}

Answer Timers::set_descriptor(const TimedCall& call) {
  const int fd = call.integer(0);
  const std::optional<itimerspec> given = call.caller.load<itimerspec>(call.argument(2));
  const std::optional<Handle> file = call.caller.fetch(fd);
  if (!given || !file) return Answer::pass();
  const std::optional<Nanos> value = nanos_of(given->it_value);
  const std::optional<Nanos> interval = nanos_of(given->it_interval);
  const itimerspec disarmed{};  // this also clears its ticks
  if (!value || !interval || ::timerfd_settime(file->get(), 0, &disarmed, nullptr) != 0)
    return Answer::pass();
  const Deadline deadline = (call.integer(1) & TFD_TIMER_ABSTIME) != 0
                                ? Deadline{*value, is_wall_clock(clock_of_timer(call.caller, fd))}
                                : deadline_after(call, *value);
  const Setting before = set(call, {call.process, fd, deadline, *interval});
  if (call.argument(3) != 0) {
    call.caller.store(call.argument(3),
                      itimerspec{timespec_of(before.interval), timespec_of(before.left)});
  }
  return result_of(0);
}

// In virtual time, the timers of a profiler never fire.
Answer Timers::set_interval(const TimedCall& call) {
  if (call.integer(0) != ITIMER_REAL)
    return call.use == ClockUse::real_time ? Answer::pass() : result_of(0);
  const itimerval given = call.caller.load<itimerval>(call.argument(1)).value_or(itimerval{});
  const std::optional<Nanos> value = nanos_of(given.it_value);
  const std::optional<Nanos> interval = nanos_of(given.it_interval);
  if (!value || !interval) return Answer::pass();
  const Setting before = set(call, {call.process, kAlarm, deadline_after(call, *value), *interval});
  if (call.argument(2) != 0) {
    call.caller.store(call.argument(2),
                      itimerval{timeval_of(before.interval), timeval_of(before.left)});
  }
  return result_of(0);
}

Answer Timers::serve(const TimedCall& call) {
  switch (call.syscall) {
    case Syscall::timerfd_create:  // it may get the number of one that was closed
      std::erase_if(timers_, [&call](const Timer& one) {
        return one.process == call.process && one.fd != kAlarm && !is_timer(call.caller, one.fd);
      });
      return Answer::pass();
    case Syscall::timerfd_settime:
      return set_descriptor(call);
    case Syscall::timerfd_gettime: {
      const Setting now = setting_of(call, call.integer(0));
      if (now.left == Nanos{}) return Answer::pass();
      const itimerspec shown{timespec_of(now.interval), timespec_of(now.left)};
      return result_of(call.caller.store(call.argument(1), shown) ? 0 : -EFAULT);
    }
    case Syscall::setitimer:
      return set_interval(call);
    default: {
      const std::chrono::seconds time(static_cast<std::uint32_t>(call.argument(0)));
      const Setting before = set(call, {call.process, kAlarm, deadline_after(call, time)});
      return result_of(std::chrono::ceil<std::chrono::seconds>(before.left).count());
    }
  }
}

bool Timers::fire(ClockReading now) {
  bool has_signalled = false;
  for (Timer& timer : timers_) {
    const Nanos late = now.mono - timer.deadline.on_mono(now);
    if (late < Nanos{}) continue;
    const std::int64_t ticks = timer.interval == Nanos{} ? 1 : 1 + late / timer.interval;
    has_signalled = has_signalled || timer.fd == kAlarm;
    const bool exists = timer.fd == kAlarm
                            ? send_signal(timer.pidfd, SIGALRM)
                            : set_ticks(timer.process, timer.fd, static_cast<std::uint64_t>(ticks));
    const bool repeats = exists && timer.interval != Nanos{};
    timer.deadline.at = repeats ? timer.deadline.at + ticks * timer.interval : Nanos{};
  }
  std::erase_if(timers_, [](const Timer& one) { return one.deadline.at == Nanos{}; });
  return has_signalled;
}

std::optional<Nanos> Timers::next_deadline(ClockReading now) const {
  std::optional<Nanos> next;
  for (const Timer& timer : timers_)
    next = std::min(next.value_or(Nanos::max()), timer.deadline.on_mono(now));
  return next;
}

void Timers::forget(pid_t process) {
  std::erase_if(timers_, [process](const Timer& one) { return one.process == process; });
}

}  // namespace cluster::supervision
