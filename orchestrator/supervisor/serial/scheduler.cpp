// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/scheduler.h"

#include <algorithm>

#include "raft/assert.h"

namespace cluster::supervision {
namespace {

constexpr Nanos kMinCpuCost{2'000};
constexpr Nanos kMaxCpuCost{8'000};
constexpr Nanos kMinHoldInterval = std::chrono::milliseconds(200);
constexpr Nanos kMaxHoldInterval = std::chrono::seconds(3);

Nanos draw_between(raft::Random& random, Nanos least, Nanos most) {
  return Nanos(random.between(static_cast<std::uint64_t>(least.count()),
                              static_cast<std::uint64_t>(most.count())));
}

}  // namespace

// Some races need frequent context switches, and others need one thread to get far.
Scheduler::Scheduler(std::uint64_t seed)
    : random_(seed), calls_per_switch_(std::uint64_t{2} << 2 * random_.below(4)) {}

void Scheduler::make_ready(ThreadId id, int program, Nanos now) {
  RAFT_ASSERT(std::ranges::count(ready_, id, &Ready::id) == 0);
  ready_.push_back({id, program, now + draw_hold(now)});
}

Nanos Scheduler::draw_hold(Nanos now) {
  // The first thread after a quiet time is always that of a timer, so some are passed over.
  constexpr std::uint64_t kThreadsPerHold = 16;
  constexpr std::uint64_t kMaxHalvings = 6;
  const bool is_first = !next_hold_;
  if (!is_first && (now < *next_hold_ || random_.below(kThreadsPerHold) != 0)) return {};
  next_hold_ = now + draw_between(random_, kMinHoldInterval, kMaxHoldInterval);
  if (is_first) return {};
  const Nanos most = Nanos(kMaxHold) / (1 << random_.below(kMaxHalvings));
  return draw_between(random_, most / 2, most);
}

void Scheduler::remove(ThreadId id) {
  std::erase_if(ready_, [id](const Ready& one) { return one.id == id; });
}

void Scheduler::pause(int program, bool is_paused) {
  paused_.erase(program);
  if (is_paused) paused_.insert(program);
}

bool Scheduler::can_run(const Ready& one, Nanos now) const {
  return one.from <= now && !paused_.contains(one.program);
}

std::optional<ThreadId> Scheduler::take_next(Nanos now) {
  const auto is_able = [&](const Ready& one) { return can_run(one, now); };
  const auto able = static_cast<std::uint64_t>(std::ranges::count_if(ready_, is_able));
  if (able == 0) return std::nullopt;
  auto chosen = std::ranges::find_if(ready_, is_able);
  for (std::uint64_t passed = random_.below(able); passed > 0; --passed)
    chosen = std::find_if(chosen + 1, ready_.end(), is_able);
  const ThreadId id = chosen->id;
  ready_.erase(chosen);
  return id;
}

bool Scheduler::preempts(Nanos now) {
  return std::ranges::any_of(ready_, [&](const Ready& one) { return can_run(one, now); }) &&
         random_.below(calls_per_switch_) == 0;
}

Nanos Scheduler::draw_cost() {
  return draw_between(random_, kMinCpuCost, kMaxCpuCost);
}

std::optional<Nanos> Scheduler::next_turn() const {
  std::optional<Nanos> next;
  for (const Ready& one : ready_) {
    if (!paused_.contains(one.program)) next = std::min(next.value_or(one.from), one.from);
  }
  return next;
}

}  // namespace cluster::supervision
