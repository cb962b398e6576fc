// SPDX-License-Identifier: Apache-2.0
// Decides which of a node's ready threads runs next, as a value. Its seed decides everything.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "orchestrator/supervisor/time/wait_queue.h"
#include "raft/random.h"

namespace supervisor {

class Scheduler {
 public:
  // Now and then a ready thread has to wait for up to this time, as on a busy machine.
  static constexpr std::chrono::milliseconds kMaxHold{64};

  // Some seeds give the threads priorities, and hold one for up to `max_starvation`, as rr's chaos
  // mode does.
  explicit Scheduler(std::uint64_t seed, Nanos max_starvation = kMaxHold);
  void reseed(std::uint64_t seed) { random_ = raft::Random(seed); }

  // Precondition: the thread is not ready yet.
  void make_ready(ThreadId id, int program, Nanos now);
  void remove(ThreadId id);
  // The threads of a paused program stay ready.
  void pause(int program, bool is_paused);

  // The same for one thread.
  void suspend(ThreadId id, bool is_suspended);

  // Nothing if none can run now.
  std::optional<ThreadId> take_next(Nanos now);
  // Whether the running thread is preempted at its current syscall.
  bool preempts(Nanos now);
  // How often preempts() would return false from now until `until`, if no thread becomes ready.
  std::uint64_t calls_before_preemption(Nanos now, Nanos until) const;
  // In place of so many calls of preempts().
  void skip_calls(std::uint64_t count, Nanos now);
  // The CPU time between two syscalls of a thread.
  Nanos draw_cost();
  // When take_next() has a thread; it may be in the past.
  std::optional<Nanos> next_turn() const;

 private:
  struct Ready {
    ThreadId id = 0;
    int program = 0;
    Nanos from{};
  };

  bool is_stopped(const Ready& one) const;
  bool can_run(const Ready& one, Nanos now) const;
  std::uint64_t rank_of(const Ready& one, Nanos now) const;
  bool has_rival(Nanos now) const;
  Nanos draw_hold(Nanos now);

  raft::Random random_;
  std::uint64_t calls_per_switch_;
  bool is_chaotic_;
  Nanos max_hold_;
  std::uint64_t priorities_;              // with the id of a thread, it gives its priority
  std::uint64_t calls_until_switch_ = 0;  // only those count at which another thread could run
  std::optional<Nanos> next_hold_;
  std::vector<Ready> ready_;
  std::set<int> paused_;
  std::set<ThreadId> suspended_;
};

}  // namespace supervisor
