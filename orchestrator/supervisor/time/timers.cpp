// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/time/timers.h"

#include <algorithm>
#include <bit>

#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <unistd.h>

namespace cluster::supervision {
namespace {

// TFD_IOC_SET_TICKS. Its header collides with those of the C library.
constexpr unsigned long kSetTicks = _IOW('T', 0, std::uint64_t);

bool is_timerfd(const Caller& caller, int fd) {
  return caller.path_of(fd) == "anon_inode:[timerfd]";
}

std::int64_t number_of_timerfd(const Caller& caller, int fd, std::string_view key) {
  const std::string text = caller.text_of("fdinfo/" + std::to_string(fd));
  const std::size_t at = text.find(key);
  return at == std::string::npos ? 0 : std::stoll(text.substr(at + key.size()));
}

// Returns false if the process has closed the timer.
bool add_ticks(pid_t process, int fd, std::int64_t ticks) try {
  const Caller owner(process);
  const std::optional<Handle> timer = is_timerfd(owner, fd) ? owner.fetch(fd) : std::nullopt;
  if (!timer) return false;
  ticks += number_of_timerfd(owner, fd, "ticks:");
  checked(::ioctl(timer->get(), kSetTicks, &ticks), "fire a timerfd");
  return true;
} catch (const Unreachable&) {
  return false;
}

Deadline deadline_after(const TimedCall& call, Nanos time) {
  return {time == Nanos{} ? time : call.now.mono + time};
}

}  // namespace

bool Timers::Timer::fire(std::int64_t ticks) const {
  if (name.type == Type::descriptor) return add_ticks(name.process, name.number, ticks);
  if (name.type == Type::alarm) return send_signal(pidfd, signal);
  if (!send_signal(pidfd, 0)) return false;
  siginfo_t info{};
  info.si_signo = signal;
  info.si_code = SI_TIMER;
  info.si_timerid = name.number;
  info.si_overrun = static_cast<int>(std::min<std::int64_t>(ticks - 1, INT32_MAX));
  info.si_value.sival_ptr = std::bit_cast<void*>(value);
  if (tid != 0) return ::syscall(SYS_rt_tgsigqueueinfo, name.process, tid, signal, &info) == 0;
  return ::syscall(SYS_pidfd_send_signal, pidfd.get(), signal, &info, 0) == 0;
}

itimerspec Timers::setting_of(const Name& name, ClockReading now) const {
  const auto timer = std::ranges::find(timers_, name, &Timer::name);
  if (timer == timers_.end()) return {};
  return {timespec_of(timer->interval),
          timespec_of(std::max(timer->deadline.on_mono(now) - now.mono, Nanos(1)))};
}

itimerspec Timers::set(Timer timer, ClockReading now) {
  const itimerspec before = setting_of(timer.name, now);
  std::erase_if(timers_, [&timer](const Timer& one) { return one.name == timer.name; });
  if (timer.deadline.at == Nanos{}) return before;
  if (timer.name.type != Type::descriptor) timer.pidfd = open_pidfd(timer.name.process);
  timers_.push_back(std::move(timer));
  return before;
}

std::optional<int> Timers::prepare_descriptor(const TimedCall& call) {
  const std::optional<Handle> file = call.caller.fetch(call.integer(0));
  const itimerspec disarmed{};  // this also clears its ticks
  if (!file || ::timerfd_settime(file->get(), 0, &disarmed, nullptr) != 0) return std::nullopt;
  return static_cast<int>(number_of_timerfd(call.caller, call.integer(0), "clockid:"));
}

// proc_pid_timers(5) has the format.
std::optional<int> Timers::prepare_posix(const TimedCall& call, Timer& timer) {
  const std::string all = '\n' + call.caller.text_of("timers");
  const std::size_t at = all.find("\nID: " + std::to_string(timer.name.number) + '\n');
  if (at == std::string::npos) return std::nullopt;
  const auto after = [&](std::string_view key) {
    return all.substr(all.find(key, at) + key.size());
  };
  const std::string signal = after("signal: ");
  const std::string notify = after("notify: ");
  timer.signal = notify.starts_with("none") ? 0 : std::stoi(signal);
  timer.value = std::stoull(signal.substr(signal.find('/') + 1), nullptr, 16);
  const std::string receiver = notify.substr(notify.find('/') + 1);
  if (receiver.starts_with("tid.")) timer.tid = std::stoi(receiver.substr(receiver.find('.') + 1));
  return std::stoi(after("ClockID: "));
}

Answer Timers::serve_settime(const TimedCall& call, const Name& name) {
  const std::optional<itimerspec> given = call.caller.load<itimerspec>(call.argument(2));
  const std::optional<Nanos> value = given ? nanos_of(given->it_value) : std::nullopt;
  const std::optional<Nanos> interval = given ? nanos_of(given->it_interval) : std::nullopt;
  if (!value || !interval) return Answer::pass();
  Timer timer{name, deadline_after(call, *value), *interval};
  const std::optional<int> clock =
      name.type == Type::posix ? prepare_posix(call, timer) : prepare_descriptor(call);
  if (!clock) return Answer::pass();
  // In virtual time, the timers of a profiler never fire.
  if (is_cpu_clock(*clock)) return call.use == ClockUse::real_time ? Answer::pass() : result_of(0);
  if ((call.integer(1) & TIMER_ABSTIME) != 0) timer.deadline = {*value, is_wall_clock(*clock)};
  const itimerspec before = set(std::move(timer), call.now);
  if (call.argument(3) != 0) call.caller.store(call.argument(3), before);
  return result_of(0);
}

Answer Timers::serve_setitimer(const TimedCall& call) {
  if (call.integer(0) != ITIMER_REAL)
    return call.use == ClockUse::real_time ? Answer::pass() : result_of(0);
  const itimerval given = call.caller.load<itimerval>(call.argument(1)).value_or(itimerval{});
  const std::optional<Nanos> value = nanos_of(given.it_value);
  const std::optional<Nanos> interval = nanos_of(given.it_interval);
  if (!value || !interval) return Answer::pass();
  const itimerspec before =
      set({{call.process}, deadline_after(call, *value), *interval}, call.now);
  const auto shown = [](const timespec& time) {
    return timeval_of(nanos_of(time).value_or(Nanos{}));
  };
  if (call.argument(2) != 0)
    call.caller.store(call.argument(2),
                      itimerval{shown(before.it_interval), shown(before.it_value)});
  return result_of(0);
}

Answer Timers::serve(const TimedCall& call) {
  const bool is_posix = call.syscall >= Syscall::timer_settime;
  const Name name{call.process, is_posix ? Type::posix : Type::descriptor, call.integer(0)};
  switch (call.syscall) {
    case Syscall::timerfd_create:  // it may get the number of one that was closed
      std::erase_if(timers_, [&call](const Timer& one) {
        return one.name.process == call.process && one.name.type == Type::descriptor &&
               !is_timerfd(call.caller, one.name.number);
      });
      return Answer::pass();
    case Syscall::timer_delete:
      set({name}, call.now);
      return Answer::pass();
    case Syscall::timerfd_settime:
    case Syscall::timer_settime:
      return serve_settime(call, name);
    case Syscall::timerfd_gettime:
    case Syscall::timer_gettime:
      if (std::ranges::count(timers_, name, &Timer::name) == 0) return Answer::pass();
      return result_of(call.caller.store(call.argument(1), setting_of(name, call.now)) ? 0
                                                                                       : -EFAULT);
    case Syscall::setitimer:
      return serve_setitimer(call);
    default: {
      const std::chrono::seconds time(static_cast<std::uint32_t>(call.argument(0)));
      const timespec left = set({{call.process}, deadline_after(call, time)}, call.now).it_value;
      return result_of(left.tv_sec + (left.tv_nsec > 0 ? 1 : 0));
    }
  }
}

bool Timers::fire(ClockReading now) {
  bool has_signalled = false;
  for (Timer& timer : timers_) {
    const Nanos late = now.mono - timer.deadline.on_mono(now);
    if (late < Nanos{}) continue;
    const std::int64_t ticks = timer.interval == Nanos{} ? 1 : 1 + late / timer.interval;
    has_signalled = has_signalled || timer.name.type != Type::descriptor;
    const bool repeats = timer.fire(ticks) && timer.interval != Nanos{};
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
  std::erase_if(timers_, [process](const Timer& one) { return one.name.process == process; });
}

}  // namespace cluster::supervision
