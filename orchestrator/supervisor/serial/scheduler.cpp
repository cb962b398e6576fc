// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/scheduler.h"

#include <algorithm>

#include "raft/assert.h"

namespace supervisor {
namespace {

constexpr Nanos kMinCpuCost{2'000};
constexpr Nanos kMaxCpuCost{8'000};
constexpr std::uint64_t kSeedsPerChaos = 4;
constexpr Nanos kMinHoldInterval = std::chrono::milliseconds(200);
constexpr Nanos kMaxHoldInterval = std::chrono::seconds(3);

Nanos draw_between(raft::Random& random, Nanos least, Nanos most) {
  return Nanos(random.between(static_cast<std::uint64_t>(least.count()),
                              static_cast<std::uint64_t>(most.count())));
}

}  // namespace

// Some races need frequent context switches, and others need one thread to get far.
Scheduler::Scheduler(std::uint64_t seed, Nanos max_starvation)
    : random_(seed),
      calls_per_switch_(std::uint64_t{2} << 2 * random_.below(4)),
      is_chaotic_(random_.below(kSeedsPerChaos) == 0),
      max_hold_(is_chaotic_ ? max_starvation : std::min<Nanos>(max_starvation, kMaxHold)),
      priorities_(random_.next()) {}

Nanos Scheduler::make_ready(ThreadId id, int program, Nanos now) {
  RAFT_ASSERT(!std::ranges::contains(ready_, id, &Ready::id));
  ready_.push_back({id, program, now + draw_hold(now)});
  return ready_.back().from - now;
}

Nanos Scheduler::draw_hold(Nanos now) {
  // The first thread after a quiet time is always that of a timer, so some are passed over.
  constexpr std::uint64_t kThreadsPerHold = 16;
  constexpr std::uint64_t kMaxHalvings = 6;
  const bool is_first = !next_hold_;
  if (!is_first && (now < *next_hold_ || random_.below(kThreadsPerHold) != 0)) return {};
  next_hold_ = now + draw_between(random_, kMinHoldInterval, kMaxHoldInterval);
  if (is_first) return {};
  priorities_ = random_.next();
  const Nanos most = max_hold_ / (1 << random_.below(kMaxHalvings));
  const Nanos hold = draw_between(random_, most / 2, most);
  *next_hold_ += hold;
  return hold;
}

void Scheduler::remove(ThreadId id) {
  std::erase_if(ready_, [id](const Ready& one) { return one.id == id; });
  suspended_.erase(id);
}

void Scheduler::pause(int program, bool is_paused) {
  paused_.erase(program);
  if (is_paused) paused_.insert(program);
}

void Scheduler::suspend(ThreadId id, bool is_suspended) {
  suspended_.erase(id);
  if (is_suspended) suspended_.insert(id);
}

bool Scheduler::is_stopped(const Ready& one) const {
  return paused_.contains(one.program) || suspended_.contains(one.id);
}

bool Scheduler::can_run(const Ready& one, Nanos now) const {
  return one.from <= now && !is_stopped(one);
}

// A thread that polls without blocking must not starve the one that it waits for.
std::uint64_t Scheduler::rank_of(const Ready& one, Nanos now) const {
  if (!can_run(one, now)) return 0;
  if (now - one.from >= kMaxHold / 4) return UINT64_MAX;
  return raft::mix(priorities_ + static_cast<std::uint64_t>(one.id)) / 2 + 1;
}

std::optional<ThreadId> Scheduler::take_next(Nanos now) {
  const auto is_able = [&](const Ready& one) { return can_run(one, now); };
  const auto able = static_cast<std::uint64_t>(std::ranges::count_if(ready_, is_able));
  if (able == 0) return std::nullopt;
  auto chosen = std::ranges::find_if(ready_, is_able);
  if (is_chaotic_) {
    chosen =
        std::ranges::max_element(ready_, {}, [&](const Ready& one) { return rank_of(one, now); });
  } else {
    for (std::uint64_t passed = random_.below(able); passed > 0; --passed)
      chosen = std::find_if(chosen + 1, ready_.end(), is_able);
  }
  const ThreadId id = chosen->id;
  ready_.erase(chosen);
  return id;
}

bool Scheduler::has_rival(Nanos now) const {
  return std::ranges::any_of(ready_, [&](const Ready& one) { return can_run(one, now); });
}

bool Scheduler::preempts(Nanos now) {
  if (!has_rival(now)) return false;
  if (calls_until_switch_ > 0) {
    --calls_until_switch_;
    return false;
  }
  while (random_.below(calls_per_switch_) != 0)
    ++calls_until_switch_;
  return true;
}

std::uint64_t Scheduler::calls_before_preemption(Nanos now, Nanos until) const {
  if (has_rival(now)) return calls_until_switch_;
  return has_rival(until) ? 0 : INT32_MAX;
}

void Scheduler::skip_calls(std::uint64_t count, Nanos now) {
  if (count == 0 || !has_rival(now)) return;
  RAFT_ASSERT(count <= calls_until_switch_);
  calls_until_switch_ -= count;
}

Nanos Scheduler::draw_cost() {
  return draw_between(random_, kMinCpuCost, kMaxCpuCost);
}

std::optional<Nanos> Scheduler::next_turn() const {
  std::optional<Nanos> next;
  for (const Ready& one : ready_) {
    if (!is_stopped(one)) next = std::min(next.value_or(one.from), one.from);
  }
  return next;
}

}  // namespace supervisor
