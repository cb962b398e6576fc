// SPDX-License-Identifier: Apache-2.0
// Decides when a run checks its evidence so far: once a second. Checks would be most of the cost of
// a simulation in which nothing happens, so there the interval grows with the silence.
#pragma once

#include <algorithm>

#include "raft/types.h"

namespace run {

class CheckSchedule {
 public:
  CheckSchedule() = default;
  CheckSchedule(raft::Time start, bool backs_off)
      : backs_off_(backs_off), last_event_(start), next_(start + kInterval) {}

  raft::Time next() const { return next_; }

  void on_event(raft::Time now) {
    last_event_ = now;
    next_ = std::min(next_, now + kInterval);
  }

  void on_check(raft::Time now) {
    const raft::Duration silence = backs_off_ ? now - last_event_ : raft::Duration{};
    next_ = now + std::clamp(silence / kSilencePerInterval, kInterval, kMaxInterval);
  }

 private:
  static constexpr raft::Duration kInterval{1'000'000};
  static constexpr raft::Duration kMaxInterval = 30 * kInterval;
  static constexpr int kSilencePerInterval = 10;

  bool backs_off_ = false;
  raft::Time last_event_{};
  raft::Time next_{};
};

}  // namespace run
