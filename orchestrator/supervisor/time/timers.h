// SPDX-License-Identifier: Apache-2.0
// The timers that the processes of a node have set: with timerfd_settime, timer_settime, setitimer
// and alarm. The kernel's own stay disarmed, and the supervisor fires these by the node's clock.
#pragma once

#include <csignal>
#include <functional>
#include <optional>
#include <vector>

#include "orchestrator/supervisor/time/timed_call.h"
#include "orchestrator/supervisor/time/timerfd.h"
#include "orchestrator/supervisor/unmodelled.h"

namespace supervisor {

class Timers {
 public:
  // `processes` lists those of the node, in which a timerfd may live on.
  Timers(Unmodelled& unmodelled, std::function<std::vector<pid_t>()> processes)
      : unmodelled_(unmodelled), processes_(std::move(processes)) {}

  // Throws Unreachable.
  Answer serve(const TimedCall& call);
  struct Fired {
    bool any = false;
    bool signal = false;
  };
  // Fires those that are due.
  Fired fire(ClockReading now);
  std::optional<Nanos> next_deadline(ClockReading now) const;

  void on_exec(pid_t process);
  void on_exit(pid_t process);
  void clear() { timers_.clear(); }

 private:
  enum class Type : std::uint8_t { descriptor, posix, alarm };
  // A timerfd belongs to its open file, and so to no process.
  struct Name {
    Type type = Type::alarm;
    pid_t process = 0;
    std::int64_t number = 0;
    friend bool operator==(const Name&, const Name&) = default;
  };
  struct Timer {
    Name name{};
    std::optional<Deadline> deadline{};  // none: it is disarmed
    Nanos interval{};
    TimerfdPlace place{};
    std::optional<Nanos> cancels_unless{};  // the wall clock's offset, for TFD_TIMER_CANCEL_ON_SET
    int signal = SIGALRM;                   // 0: none
    std::uint64_t value = 0;                // that goes with the signal
    pid_t tid = 0;                          // that gets the signal; 0: any thread
    proxy::Descriptor pidfd{};              // a timer may outlive its process
    std::int64_t overrun = 0;               // of the latest signal
    std::int64_t earlier_overrun = 0;       // of the one before
  };

  Timer* find(const Name& name);
  itimerspec setting_of(const Name& name, ClockReading now);
  // Returns the previous setting.
  itimerspec set(Timer timer, ClockReading now);
  // These return the timer's clock; nothing if the kernel should handle the call.
  static std::optional<int> prepare_descriptor(const TimedCall& call, Timer& timer);
  static std::optional<int> prepare_posix(const TimedCall& call, Timer& timer);
  Answer serve_settime(const TimedCall& call, Type type);
  Answer serve_gettime(const TimedCall& call, Type type);
  Answer serve_getoverrun(const TimedCall& call);
  Answer serve_itimer(const TimedCall& call);
  Answer serve_cpu_timer(const TimedCall& call, bool arms);
  // Returns false if the timer or its process is gone.
  bool expire(Timer& timer, std::int64_t ticks);
  static bool has_pending_signal(const Timer& timer);

  Unmodelled& unmodelled_;
  std::function<std::vector<pid_t>()> processes_;
  std::vector<Timer> timers_;
};

}  // namespace supervisor
