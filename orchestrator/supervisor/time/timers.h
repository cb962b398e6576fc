// SPDX-License-Identifier: Apache-2.0
// The timers that the processes of a node have set: with timerfd_settime, timer_settime, setitimer
// and alarm. The kernel's own stay disarmed, and the supervisor fires these by the node's clock.
#pragma once

#include <csignal>
#include <optional>
#include <vector>

#include "orchestrator/supervisor/time/timed_call.h"

namespace cluster::supervision {

class Timers {
 public:
  static bool serves(Syscall call) {
    return call >= Syscall::timerfd_create && call <= Syscall::alarm;
  }
  // Throws Unreachable.
  Answer serve(const TimedCall& call);
  // Fires those that are due. Returns whether one has sent a signal.
  bool fire(ClockReading now);
  std::optional<Nanos> next_deadline(ClockReading now) const;
  void forget(pid_t process);

 private:
  enum class Type : std::uint8_t { descriptor, posix, alarm };
  struct Name {
    pid_t process = 0;
    Type type = Type::alarm;
    int number = 0;
    friend bool operator==(const Name&, const Name&) = default;
  };
  struct Timer {
    // Returns false if the timer or its process is gone.
    bool fire(std::int64_t ticks) const;

    Name name{};
    Deadline deadline{};  // 0 disarms the timer
    Nanos interval{};
    int signal = SIGALRM;       // 0: none
    std::uint64_t value = 0;    // that goes with the signal
    pid_t tid = 0;              // that gets the signal; 0: any thread
    proxy::Descriptor pidfd{};  // a timer may outlive its process
  };

  itimerspec setting_of(const Name& name, ClockReading now) const;
  // Returns the previous setting.
  itimerspec set(Timer timer, ClockReading now);
  // These return the timer's clock; nothing if the kernel should handle the call.
  static std::optional<int> prepare_descriptor(const TimedCall& call);
  static std::optional<int> prepare_posix(const TimedCall& call, Timer& timer);
  Answer serve_settime(const TimedCall& call, const Name& name);
  Answer serve_setitimer(const TimedCall& call);

  std::vector<Timer> timers_;
};

}  // namespace cluster::supervision
