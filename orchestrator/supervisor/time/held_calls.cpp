// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/time/held_calls.h"

#include <algorithm>

#include <linux/futex.h>

#include "raft/assert.h"

namespace supervisor {
namespace {

Caller caller_of(const Request& request) {
  return Caller(static_cast<pid_t>(request.notification.pid));
}

}  // namespace

void HeldCalls::hold(ThreadId thread, const TimedCall& call, Blocking blocking) {
  RAFT_ASSERT(!holds(thread));
  queue_.add(thread, blocking.wait);
  held_.emplace(thread, Held{&call.request, call.syscall, std::move(blocking)});
}

bool HeldCalls::is_waiting(ThreadId thread) const {
  const auto found = held_.find(thread);
  return found != held_.end() && found->second.cause == Cause::none;
}

void HeldCalls::move_deadline(ThreadId thread, Nanos to) {
  if (!is_waiting(thread)) return;
  Wait& wait = held_.at(thread).blocking.wait;
  RAFT_ASSERT(wait.deadline && !wait.deadline->is_wall);
  wait.deadline->at = to;
  queue_.remove(thread);
  queue_.add(thread, wait);
}

void HeldCalls::forget(ThreadId thread) {
  if (held_.erase(thread) == 0) return;
  queue_.remove(thread);
  std::erase(woken_, thread);
}

void HeldCalls::wake(ThreadId thread, Cause cause) {
  Held& held = held_.at(thread);
  if (held.cause != Cause::none) return;
  held.cause = cause;
  queue_.remove(thread);
  woken_.push_back(thread);
}

void HeldCalls::expire(ClockReading now) {
  for (const ThreadId thread : queue_.expire(now))
    wake(thread, Cause::timeout);
}

void HeldCalls::watch(std::vector<pollfd>& watched) const {
  for (const auto& [thread, held] : held_) {
    const std::vector<pollfd>& own = held.blocking.descriptors;
    if (held.cause == Cause::none) watched.append_range(own);
  }
}

void HeldCalls::poll_descriptors() {
  polled_.clear();
  watch(polled_);
  if (polled_.empty() || ::poll(polled_.data(), polled_.size(), 0) <= 0) return;
  auto next = polled_.begin();
  for (auto& [thread, held] : held_) {
    if (held.cause != Cause::none) continue;
    const auto first = std::exchange(next, next + std::ssize(held.blocking.descriptors));
    if (held.blocking.is_ended_by({first, next})) wake(thread, Cause::descriptor);
  }
}

std::size_t HeldCalls::wake_futex(const Futex& futex, std::size_t most) {
  const std::vector<ThreadId> threads = queue_.wake(futex, most);
  for (const ThreadId thread : threads)
    wake(thread, Cause::futex);
  return std::min(threads.size(), most);
}

void HeldCalls::left_to_kernel(ThreadId thread, const std::optional<Futex>& futex) {
  in_kernel_.erase(thread);
  if (futex) in_kernel_.emplace(thread, *futex);
}

bool HeldCalls::kernel_may_wait_on(const Futex& futex) const {
  return std::ranges::any_of(in_kernel_, [&futex](const auto& waiter) {
    return waiter.second.process == futex.process && waiter.second.address == futex.address;
  });
}

// A waiter that should be requeued is woken instead, as futex(2) allows.
std::optional<Answer> HeldCalls::wake_futexes(const TimedCall& call) {
  const int process = (call.integer(1) & FUTEX_PRIVATE_FLAG) != 0 ? call.memory : Futex::kShared;
  Futex futex{process, call.argument(0)};
  std::size_t most = SIZE_MAX;
  switch (call.integer(1) & FUTEX_CMD_MASK) {
    case FUTEX_WAKE_BITSET:
      futex.bits = static_cast<std::uint32_t>(call.argument(5));
      [[fallthrough]];
    case FUTEX_WAKE:
      most = static_cast<std::size_t>(std::max(call.integer(2), 1));
      break;
    case FUTEX_CMP_REQUEUE:
      if (call.caller.load<int>(futex.address) != call.integer(5)) return Answer::error(EAGAIN);
      break;
    case FUTEX_REQUEUE:
      break;
    case FUTEX_WAKE_OP:  // the kernel changes the second word
      wake_futex(futex, most);
      wake_futex({process, call.argument(4)}, most);
      return Answer::pass();
    default:
      return std::nullopt;
  }
  const auto woken = static_cast<std::int64_t>(wake_futex(futex, most));
  // In real time, a process outside this supervisor's reach may wait for a shared futex. So may
  // a child of vfork for a private one, on a kernel without kcmp(2).
  const bool has_more = kernel_may_wait_on(futex) || (call.use == ClockUse::real_time &&
                                                      (process == Futex::kShared || woken == 0));
  return has_more && (process == Futex::kShared || std::cmp_less(woken, most)) ? Answer::pass()
                                                                               : result_of(woken);
}

void HeldCalls::wake_changed_futexes() {
  for (const auto& [thread, held] : held_) {
    const std::optional<Futex>& futex = held.blocking.wait.futex;
    if (held.cause == Cause::none && futex && futex->process == Futex::kShared &&
        caller_of(*held.request).load<std::uint32_t>(futex->address) != held.blocking.futex_value)
      wake(thread, Cause::futex);
  }
}

// The kernel chooses one thread for a signal to the process. Any other would see a strange errno.
void HeldCalls::notice_signals(ThreadId thread, const Caller& caller) {
  const auto found = held_.find(thread);
  if (found == held_.end()) return;
  const Blocking& blocking = found->second.blocking;
  const Caller::Signals now = caller.signals();
  if ((now.pending() & blocking.awaited_signals) != 0) return wake(thread, Cause::other);
  if (blocking.on_signal != 0 && caller.is_signalled()) wake(thread, Cause::signal);
}

void HeldCalls::serve_again(ThreadId thread) {
  if (holds(thread)) wake(thread, Cause::other);
}

std::optional<Answer> HeldCalls::release(ThreadId thread, ClockReading now) {
  Held& waiting = held_.at(thread);
  RAFT_ASSERT(waiting.cause != Cause::none);
  std::int64_t events = 0;
  if (waiting.cause == Cause::descriptor) {
    Blocking& blocking = waiting.blocking;
    if (blocking.takes_events)
      events = take_epoll_events(caller_of(*waiting.request), *waiting.request,
                                 *blocking.watched.front().file);
    if (blocking.takes_events ? events == 0 : !blocking.has_ready_descriptor()) {
      waiting.cause = Cause::none;
      queue_.add(thread, blocking.wait);
      return std::nullopt;
    }
  }
  const Held held = std::move(held_.extract(thread).mapped());
  const Blocking& blocking = held.blocking;
  const Caller caller = caller_of(*held.request);
  if (const std::optional<Deadline>& deadline = blocking.wait.deadline) {
    const Nanos left = std::max(deadline->on_mono(now) - now.mono, Nanos{});
    store_time_left(caller, *held.request, held.syscall,
                    held.cause == Cause::timeout ? Nanos{} : left);
  }
  const bool is_cut_short =
      held.cause == Cause::signal || (held.cause == Cause::timeout && blocking.on_timeout != 0);
  if (is_cut_short && blocking.control_size_at != 0)
    caller.store(blocking.control_size_at, std::size_t{0});
  if (is_cut_short && blocking.transferred != 0) return result_of(blocking.transferred);
  switch (held.cause) {
    case Cause::timeout:
      if (blocking.is_served_again && blocking.on_timeout == 0) return Answer::hold();
      store_empty_sets(caller, *held.request, held.syscall);
      return result_of(blocking.on_timeout);
    case Cause::futex:
      return result_of(0);
    case Cause::signal:
      return Answer::error(blocking.on_signal);
    case Cause::descriptor:
      if (blocking.takes_events) return result_of(events);
      return blocking.is_served_again ? Answer::hold() : Answer::pass();
    default:
      return Answer::hold();
  }
}

}  // namespace supervisor
