// SPDX-License-Identifier: Apache-2.0
// The threads of a node that wait for a time or for a futex, as a value.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

namespace supervisor {

using Nanos = std::chrono::nanoseconds;
using ThreadId = int;

// What the clocks of a node show.
struct ClockReading {
  Nanos wall() const { return mono + wall_offset; }

  Nanos mono{};
  Nanos wall_offset{};
};

struct Deadline {
  static Deadline after(ClockReading now, Nanos time) { return {now.mono + time, false, true}; }
  Nanos on_mono(ClockReading now) const { return is_wall ? at - now.wall_offset : at; }

  Nanos at{};
  bool is_wall = false;      // a jump of the wall clock then moves it
  bool is_relative = false;  // the caller has given it as a duration
};

struct Futex {
  static constexpr int kShared = 0;

  int process = kShared;
  std::uint64_t address = 0;
  std::uint32_t bits = UINT32_MAX;
};

struct Wait {
  std::optional<Deadline> deadline{};
  std::optional<Futex> futex{};
};

class WaitQueue {
 public:
  // Precondition: the thread does not wait yet.
  void add(ThreadId thread, const Wait& wait);
  void remove(ThreadId thread);

  // These two end waits, and return their threads: those that have waited longest first.
  std::vector<ThreadId> expire(ClockReading now);
  // Processes may have a shared futex at different addresses. So its wake reaches all that wait at
  // the same page offset. futex(2) allows spurious wakeups.
  std::vector<ThreadId> wake(const Futex& futex, std::size_t most);

  // On the monotonic clock.
  std::optional<Nanos> next_deadline(ClockReading now) const;

 private:
  struct Waiting {
    ThreadId thread = 0;
    Wait wait;
  };

  template <class Condition>
  std::vector<ThreadId> take(std::size_t most, const Condition& condition);

  std::vector<Waiting> waiting_;  // the oldest first
};

}  // namespace supervisor
