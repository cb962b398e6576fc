// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/time/timers.h"

#include <algorithm>
#include <bit>

#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <unistd.h>

namespace supervisor {
namespace {

// A time of 0 disarms a timer.
std::optional<Deadline> deadline_after(const TimedCall& call, Nanos time) {
  return time == Nanos{} ? std::nullopt : std::optional(Deadline{call.now.mono + time});
}

itimerval itimerval_of(const itimerspec& setting) {
  // A timer that is armed must not seem disarmed.
  const auto shown = [](const timespec& time) {
    return timeval_of(std::chrono::ceil<std::chrono::microseconds>(nanos_of(time).value()));
  };
  return {shown(setting.it_interval), shown(setting.it_value)};
}

int saturated(std::int64_t overrun) {
  return static_cast<int>(std::min<std::int64_t>(overrun, INT32_MAX));
}

}  // namespace

Timers::Timer* Timers::find(const Name& name) {
  const auto timer = std::ranges::find(timers_, name, &Timer::name);
  return timer == timers_.end() ? nullptr : &*timer;
}

itimerspec Timers::setting_of(const Name& name, ClockReading now) {
  const Timer* const timer = find(name);
  if (timer == nullptr || !timer->deadline) return {};
  return {timespec_of(timer->interval),
          timespec_of(std::max(timer->deadline->on_mono(now) - now.mono, Nanos(1)))};
}

itimerspec Timers::set(Timer timer, ClockReading now) {
  const itimerspec before = setting_of(timer.name, now);
  std::erase_if(timers_, [&timer](const Timer& one) { return one.name == timer.name; });
  if (!timer.deadline) return before;
  if (timer.name.type != Type::descriptor) timer.pidfd = open_pidfd(timer.name.process);
  timers_.push_back(std::move(timer));
  return before;
}

std::optional<int> Timers::prepare_descriptor(const TimedCall& call, Timer& timer) {
  const SharedOpenFile file = call.caller.open_file(call.integer(0));
  const std::optional<MarkedTimerfd> marked = file ? reset_timerfd(file->handle) : std::nullopt;
  if (!marked) return std::nullopt;
  timer.name = {Type::descriptor, 0, marked->mark};
  timer.place = {call.process, call.integer(0)};
  return marked->clock;
}

// proc_pid_timers(5) has the format.
std::optional<int> Timers::prepare_posix(const TimedCall& call, Timer& timer) {
  timer.name = {Type::posix, call.process, call.integer(0)};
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

// Computation takes no virtual time, so such a timer never fires.
Answer Timers::serve_cpu_timer(const TimedCall& call, bool arms) {
  if (call.use == ClockUse::real_time) return Answer::pass();
  if (arms) unmodelled_.note(call.caller, "a timer on CPU time");
  return result_of(0);
}

Answer Timers::serve_settime(const TimedCall& call, Type type) {
  const std::optional<itimerspec> given = call.caller.load<itimerspec>(call.argument(2));
  const std::optional<Nanos> value = given ? nanos_of(given->it_value) : std::nullopt;
  const std::optional<Nanos> interval = given ? nanos_of(given->it_interval) : std::nullopt;
  if (!value || !interval) return Answer::pass();
  Timer timer{.deadline = deadline_after(call, *value), .interval = *interval};
  const std::optional<int> clock =
      type == Type::posix ? prepare_posix(call, timer) : prepare_descriptor(call, timer);
  if (!clock) return Answer::pass();
  if (is_cpu_clock(*clock)) return serve_cpu_timer(call, timer.deadline.has_value());
  if (timer.deadline && (call.integer(1) & TIMER_ABSTIME) != 0) {
    timer.deadline = {*value, is_wall_clock(*clock)};
    if (type == Type::descriptor && (call.integer(1) & TFD_TIMER_CANCEL_ON_SET) != 0 &&
        is_wall_clock(*clock))
      timer.cancels_unless = call.now.wall_offset;
  }
  const itimerspec before = set(std::move(timer), call.now);
  if (call.argument(3) != 0) call.caller.store(call.argument(3), before);
  return result_of(0);
}

Answer Timers::serve_gettime(const TimedCall& call, Type type) {
  Name name{type, call.process, call.integer(0)};
  if (type == Type::descriptor) {
    const SharedOpenFile file = call.caller.open_file(call.integer(0));
    name = {type, 0, file ? mark_of_timerfd(file->handle).value_or(0) : 0};
  }
  if (type == Type::descriptor ? name.number == 0 : find(name) == nullptr) return Answer::pass();
  return result_of(call.caller.store(call.argument(1), setting_of(name, call.now)) ? 0 : -EFAULT);
}

// It concerns the latest signal that has been delivered.
Answer Timers::serve_getoverrun(const TimedCall& call) {
  const Timer* const timer = find({Type::posix, call.process, call.integer(0)});
  if (timer == nullptr) return Answer::pass();
  return result_of(saturated(has_pending_signal(*timer) ? timer->earlier_overrun : timer->overrun));
}

Answer Timers::serve_itimer(const TimedCall& call) {
  const Name name{Type::alarm, call.process};
  const int which = call.integer(0);
  if (call.syscall == Syscall::getitimer) {
    if (which != ITIMER_REAL) return Answer::pass();
    const itimerval setting = itimerval_of(setting_of(name, call.now));
    return result_of(call.caller.store(call.argument(1), setting) ? 0 : -EFAULT);
  }
  const itimerval given = call.caller.load<itimerval>(call.argument(1)).value_or(itimerval{});
  const std::optional<Nanos> value = nanos_of(given.it_value);
  const std::optional<Nanos> interval = nanos_of(given.it_interval);
  if (!value || !interval || which < ITIMER_REAL || which > ITIMER_PROF) return Answer::pass();
  if (which != ITIMER_REAL) {
    if (call.argument(2) != 0) call.caller.store(call.argument(2), itimerval{});
    return serve_cpu_timer(call, *value != Nanos{});
  }
  const itimerspec before = set({name, deadline_after(call, *value), *interval}, call.now);
  if (call.argument(2) != 0) call.caller.store(call.argument(2), itimerval_of(before));
  return result_of(0);
}

Answer Timers::serve(const TimedCall& call) {
  switch (call.syscall) {
    case Syscall::timerfd_settime:
      return serve_settime(call, Type::descriptor);
    case Syscall::timer_settime:
      return serve_settime(call, Type::posix);
    case Syscall::timerfd_gettime:
      return serve_gettime(call, Type::descriptor);
    case Syscall::timer_gettime:
      return serve_gettime(call, Type::posix);
    case Syscall::timer_getoverrun:
      return serve_getoverrun(call);
    case Syscall::timer_delete:
      set({{Type::posix, call.process, call.integer(0)}}, call.now);
      return Answer::pass();
    case Syscall::setitimer:
    case Syscall::getitimer:
      return serve_itimer(call);
    default: {
      const std::chrono::seconds time(static_cast<std::uint32_t>(call.argument(0)));
      const timespec left =
          set({{Type::alarm, call.process}, deadline_after(call, time)}, call.now).it_value;
      // As the kernel rounds: to the nearest second, but not to 0.
      constexpr long kHalfSecond = 500'000'000;
      const bool rounds_up = left.tv_nsec >= kHalfSecond || (left.tv_sec == 0 && left.tv_nsec > 0);
      return result_of(left.tv_sec + (rounds_up ? 1 : 0));
    }
  }
}

bool Timers::has_pending_signal(const Timer& timer) try {
  const Caller::Signals now = Caller(timer.tid != 0 ? timer.tid : timer.name.process).signals();
  return ((timer.tid != 0 ? now.for_thread : now.for_process) & bit_of_signal(timer.signal)) != 0;
} catch (const Unreachable&) {
  return false;
}

bool Timers::expire(Timer& timer, std::int64_t ticks) {
  if (timer.name.type == Type::descriptor)
    return add_ticks(timer.name.number, timer.place, processes_, ticks);
  if (timer.name.type == Type::alarm) return send_signal(timer.pidfd, timer.signal);
  if (!send_signal(timer.pidfd, 0)) return false;
  // A timer has at most one signal in the queue.
  if (timer.interval != Nanos{} && has_pending_signal(timer)) {
    timer.overrun += ticks;
    return true;
  }
  timer.earlier_overrun = std::exchange(timer.overrun, ticks - 1);
  siginfo_t info{};
  info.si_signo = timer.signal;
  info.si_code = SI_TIMER;
  info.si_timerid = static_cast<int>(timer.name.number);
  info.si_overrun = saturated(timer.overrun);
  info.si_value.sival_ptr = std::bit_cast<void*>(timer.value);
  if (timer.tid != 0)
    return ::syscall(SYS_rt_tgsigqueueinfo, timer.name.process, timer.tid, timer.signal, &info) ==
           0;
  return ::syscall(SYS_pidfd_send_signal, timer.pidfd.get(), timer.signal, &info, 0) == 0;
}

Timers::Fired Timers::fire(ClockReading now) {
  constexpr std::chrono::milliseconds kMinJump{1};
  Fired fired;
  for (Timer& timer : timers_) {
    if (timer.cancels_unless &&
        std::chrono::abs(*timer.cancels_unless - now.wall_offset) > kMinJump) {
      timer.cancels_unless.reset();
      unmodelled_.note(Caller(timer.place.process), "TFD_TIMER_CANCEL_ON_SET during a clock jump");
    }
    const Nanos late = now.mono - timer.deadline.value().on_mono(now);
    if (late < Nanos{}) continue;
    const std::int64_t ticks = timer.interval == Nanos{} ? 1 : 1 + late / timer.interval;
    fired = {true, fired.signal || timer.name.type != Type::descriptor};
    timer.deadline->at += ticks * timer.interval;
    if (!expire(timer, ticks) || timer.interval == Nanos{}) timer.deadline.reset();
  }
  if (fired.any) std::erase_if(timers_, [](const Timer& one) { return !one.deadline; });
  return fired;
}

std::optional<Nanos> Timers::next_deadline(ClockReading now) const {
  std::optional<Nanos> next;
  for (const Timer& timer : timers_)
    next = std::min(next.value_or(Nanos::max()), timer.deadline.value().on_mono(now));
  return next;
}

// execve(2) keeps the alarm.
void Timers::on_exec(pid_t process) {
  std::erase_if(timers_, [process](const Timer& one) {
    return one.name.type == Type::posix && one.name.process == process;
  });
}

void Timers::on_exit(pid_t process) {
  std::erase_if(timers_, [process](const Timer& one) { return one.name.process == process; });
}

}  // namespace supervisor
