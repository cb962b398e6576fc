// SPDX-License-Identifier: Apache-2.0
// The calls of a node that block, from their trap until their answer. A call first waits. An event
// wakes it, and release() then gives its answer: in real time at once, and under the scheduler when
// its thread has its turn.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "orchestrator/supervisor/time/timed_call.h"

namespace supervisor {

// The functions throw Unreachable.
class HeldCalls {
 public:
  // `call.request` must live until release() or forget().
  void hold(ThreadId thread, const TimedCall& call, Blocking blocking);
  bool holds(ThreadId thread) const { return held_.contains(thread); }
  // It is held, and no event has woken it.
  bool is_waiting(ThreadId thread) const;
  // For a wait with a deadline on the monotonic clock. No effect after the thread was woken.
  void move_deadline(ThreadId thread, Nanos to);
  void forget(ThreadId thread);
  // In real time, the thread's latest call may wait for this futex in the kernel, or for none.
  void left_to_kernel(ThreadId thread, const std::optional<Futex>& futex);

  // The events.
  void expire(ClockReading now);
  void poll_descriptors();
  // For an operation of futex(2) that wakes. Returns nothing for the others.
  std::optional<Answer> wake_futexes(const TimedCall& call);
  // The kernel itself wakes pthread_join, and does not know these waits.
  void wake_changed_futexes();
  // A held thread takes no signal before its answer. `caller` must have its current status.
  void notice_signals(ThreadId thread, const Caller& caller);
  void serve_again(ThreadId thread);

  std::vector<ThreadId> pop_woken() { return std::exchange(woken_, {}); }
  // Nothing: another thread has taken the event, and this one waits on. Answer::hold(): serve the
  // call again.
  std::optional<Answer> release(ThreadId thread, ClockReading now);

  std::optional<Nanos> next_deadline(ClockReading now) const { return queue_.next_deadline(now); }
  // Appends the descriptors of which poll_descriptors() would take notice.
  void watch(std::vector<pollfd>& watched) const;

 private:
  enum class Cause : std::uint8_t { none, timeout, futex, descriptor, signal, other };
  struct Held {
    const Request* request = nullptr;
    Syscall syscall = Syscall::foreign;
    Blocking blocking;
    Cause cause = Cause::none;
  };

  void wake(ThreadId thread, Cause cause);
  std::size_t wake_futex(const Futex& futex, std::size_t most);
  bool kernel_may_wait_on(const Futex& futex) const;

  std::map<ThreadId, Held> held_;
  std::map<ThreadId, Futex> in_kernel_;
  WaitQueue queue_;
  std::vector<ThreadId> woken_;
  std::vector<pollfd> polled_;  // keeps its memory
};

}  // namespace supervisor
