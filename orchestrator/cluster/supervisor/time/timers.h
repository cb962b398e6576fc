// SPDX-License-Identifier: Apache-2.0
// The timers that the processes of a node have set with timerfd_settime, setitimer and alarm. The
// kernel's own stay disarmed, and the supervisor fires these by the node's clock.
#pragma once

#include <optional>
#include <vector>

#include "orchestrator/cluster/supervisor/time/timed_call.h"

namespace cluster::supervision {

class Timers {
 public:
  static bool serves(Syscall call) {
    return call >= Syscall::timerfd_create && call <= Syscall::alarm;
  }
  // Throws Unreachable.
  Answer serve(const TimedCall& call);
  // Fires those that are due. Returns whether one has sent SIGALRM.
  bool fire(ClockReading now);
  std::optional<Nanos> next_deadline(ClockReading now) const;
  void forget(pid_t process);

 private:
  static constexpr int kAlarm = -1;  // in place of a descriptor

  struct Timer {
    pid_t process = 0;
    int fd = kAlarm;
    Deadline deadline{};
    Nanos interval{};
    proxy::Descriptor pidfd{};  // for an alarm, which may outlive its process
  };
  struct Setting {
    Nanos interval{};
    Nanos left{};
  };

  Setting setting_of(const TimedCall& call, int fd) const;
  // Returns the setting before. A deadline of 0 disarms the timer.
  Setting set(const TimedCall& call, Timer timer);
  Answer set_descriptor(const TimedCall& call);
  Answer set_interval(const TimedCall& call);

  std::vector<Timer> timers_;
};

}  // namespace cluster::supervision
