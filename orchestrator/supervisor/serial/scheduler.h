// SPDX-License-Identifier: Apache-2.0
// Decides which of a node's ready threads runs next. It is a value, and its seed decides
// everything.
//
// The problem. Linux interleaves a server's threads differently in each run, so a failure that
// depends on their order does not repeat. The simulator must give one seed one interleaving, and
// different seeds different ones. Each must be one that Linux could produce, or squall would accuse
// a correct server.
//
// The approach. Only one thread of a node runs at a time. It gives up its turn at a syscall,
// because that is a point which the next run reaches in the same state. serial_supervisor.h holds
// the other threads in their syscalls, and asks this class whom to resume. Time is virtual: a
// thread pays a few microseconds between two syscalls, and when all threads wait, the clock jumps
// to the next deadline.
//
// No single policy finds all races, so the seed chooses:
// - How often a thread is preempted: on average at every 2nd, 8th, 32nd or 128th syscall. Some
//   races need many switches, and others need one thread to get far.
// - Who runs next. Three seeds in four choose uniformly. The fourth uses random priorities that
//   change now and then, since a uniform choice hardly ever leaves one thread far behind. A thread
//   that has waited for long outranks all others, so one that polls cannot starve it.
// - Which thread is held back although it is ready, as on a busy machine. Holds are rare and
//   bounded, because a server may rely on its threads getting some CPU time.
//
// What was rejected.
// - Preempting between syscalls would also expose data races. To stop at the same instruction again
//   takes hardware performance counters, as in rr, and many virtual machines have none. So only a
//   thread that spins without a syscall is interrupted, and the run then says that it may not
//   repeat.
// - A preloaded library makes a switch cheaper, but misses Go programs and static binaries.
// - A deterministic hypervisor needs privileges that a CI job seldom has.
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

  // Returns how long the thread is held. Precondition: it is not ready yet.
  Nanos make_ready(ThreadId id, int program, Nanos now);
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
