// SPDX-License-Identifier: Apache-2.0
#include "node/server/machine.h"

#include <algorithm>

namespace node {
namespace {

constexpr std::int64_t kMillion = 1'000'000;

}  // namespace

void Machine::apply(const MachineFault& fault, raft::Time now) {
  std::visit([&](const auto& one) { begin(one, now); }, fault);
}

void Machine::begin(const SlowDown& slow, raft::Time /*now*/) {
  per_event_ = slow.per_event;
}

void Machine::begin(const SetClock& clock, raft::Time now) {
  // A jump or skew that begins or ends does not restart the drift of another fault.
  const bool drifts_on = clock.drift > raft::Duration::zero() && clock.drift == clock_.drift &&
                         clock.rate == clock_.rate;
  if (!drifts_on) {
    error_ = error_at(now);
    since_ = now;
  }
  error_ += std::max(clock.skew - clock_.skew, raft::Duration::zero());
  clock_ = clock;
}

Instant Machine::at(raft::Time now, raft::Duration wall_offset) const {
  const raft::Duration error = error_at(now);
  constexpr raft::Duration kMoment = std::chrono::milliseconds(10);
  const double rate = 1 + std::chrono::duration<double>(error_at(now + kMoment) - error) / kMoment;
  return {now + error, now + error + wall_offset + clock_.jump, error, timers_frozen_, rate};
}

raft::Time Machine::when(raft::Time shown) const {
  const raft::Duration to_go = shown - since_ - error_;
  if (clock_.rate.ppm == kMillion || to_go <= raft::Duration::zero()) return since_ + to_go;
  // Bisection: the clock never goes back, and its speed is between 1 and the rate.
  const std::int64_t slowest = std::min(kMillion, static_cast<std::int64_t>(clock_.rate.ppm));
  raft::Time early = since_;
  raft::Time late = since_ + to_go * (kMillion / slowest + 1);
  while (late - early > raft::Duration(1)) {
    const raft::Time middle = early + (late - early) / 2;
    (middle + error_at(middle) < shown ? early : late) = middle;
  }
  return late;
}

raft::Duration Machine::error_at(raft::Time now) const {
  const std::int64_t gain_ppm = static_cast<std::int64_t>(clock_.rate.ppm) - kMillion;
  // The integral of the share of the gain, which grows from 0 to 1 during the drift.
  const raft::Duration passed = now - since_;
  raft::Duration at_full_gain = passed - (clock_.drift - clock_.drift / 2);
  if (clock_.drift > raft::Duration::zero() && passed < clock_.drift) {
    at_full_gain = passed * passed.count() / (2 * clock_.drift.count());
  }
  return error_ + at_full_gain * gain_ppm / kMillion;
}

}  // namespace node
