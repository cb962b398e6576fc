// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/time/wait_queue.h"

#include <algorithm>

#include "raft/assert.h"

namespace supervisor {

void WaitQueue::add(ThreadId thread, const Wait& wait) {
  RAFT_ASSERT(!std::ranges::contains(waiting_, thread, &Waiting::thread));
  waiting_.push_back({thread, wait});
}

void WaitQueue::remove(ThreadId thread) {
  std::erase_if(waiting_, [thread](const Waiting& one) { return one.thread == thread; });
}

template <class Condition>
std::vector<ThreadId> WaitQueue::take(std::size_t most, const Condition& condition) {
  std::vector<ThreadId> taken;
  std::erase_if(waiting_, [&](const Waiting& one) {
    if (taken.size() == most || !condition(one.wait)) return false;
    taken.push_back(one.thread);
    return true;
  });
  return taken;
}

std::vector<ThreadId> WaitQueue::expire(ClockReading now) {
  return take(SIZE_MAX, [now](const Wait& wait) {
    return wait.deadline && wait.deadline->on_mono(now) <= now.mono;
  });
}

std::vector<ThreadId> WaitQueue::wake(const Futex& futex, std::size_t most) {
  constexpr std::uint64_t kWithinPage = 0xfff;
  const bool is_shared = futex.process == Futex::kShared;
  const std::uint64_t compared = is_shared ? kWithinPage : UINT64_MAX;
  return take(is_shared ? SIZE_MAX : most, [&](const Wait& wait) {
    return wait.futex && wait.futex->process == futex.process &&
           ((wait.futex->address ^ futex.address) & compared) == 0 &&
           (wait.futex->bits & futex.bits) != 0;
  });
}

std::optional<Nanos> WaitQueue::next_deadline(ClockReading now) const {
  std::optional<Nanos> next;
  for (const Waiting& one : waiting_) {
    if (one.wait.deadline)
      next = std::min(next.value_or(Nanos::max()), one.wait.deadline->on_mono(now));
  }
  return next;
}

}  // namespace supervisor
