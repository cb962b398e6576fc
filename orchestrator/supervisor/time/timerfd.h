// SPDX-License-Identifier: Apache-2.0
// Finds and fires a timerfd. The supervisor cannot keep a copy: that would keep a closed timer in
// its epoll sets. And all timerfds share one inode. So each carries a mark in the interval of the
// kernel's timer, which stays disarmed.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "orchestrator/supervisor/handle.h"

namespace supervisor {

// Where a timerfd was last seen.
struct TimerfdPlace {
  pid_t process = 0;
  int fd = -1;
};

// Nothing if it is no timerfd, and 0 if it has no mark yet.
std::optional<std::int64_t> mark_of_timerfd(const Handle& file);

struct MarkedTimerfd {
  std::int64_t mark = 0;  // no other timer of any node has it
  int clock = 0;
};
// Clears its ticks, and marks it if it is new. Nothing if it is no timerfd.
std::optional<MarkedTimerfd> reset_timerfd(const Handle& file);

// Returns false if none of the processes has the timer open any more.
bool add_ticks(std::int64_t mark, TimerfdPlace& place,
               const std::function<std::vector<pid_t>()>& processes, std::int64_t ticks);

}  // namespace supervisor
