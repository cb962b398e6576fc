// SPDX-License-Identifier: Apache-2.0
// Decides when the orchestrator's lateness becomes evidence. A crowded machine may never stop a
// process for long, and still delay each wake-up by 10 ms. A commit takes a dozen wake-ups, so the
// cluster misses its deadlines. Therefore short delays add up.
#pragma once

#include <optional>
#include <utility>

#include "orchestrator/evidence/run_events.h"
#include "raft/types.h"

namespace run {

class StallMeter {
 public:
  // The loop woke up at `now`, `late` after its deadline. Returns the stall to record, if any.
  std::optional<evidence::Stalled> on_wake(raft::Time now, raft::Duration late) {
    if (late > kLongDelay) return evidence::Stalled{late.count()};
    if (late < kUsualDelay) return std::nullopt;
    if (sum_.count() == 0 || now - since_ > kSpan) {
      since_ = now - late;
      sum_ = {};
    }
    sum_ += late;
    if (sum_ < kLongSum) return std::nullopt;
    return evidence::Stalled{std::exchange(sum_, {}).count(), (now - since_).count()};
  }

 private:
  static constexpr raft::Duration kUsualDelay{2'000};  // an idle machine stays below it
  static constexpr raft::Duration kLongDelay{50'000};
  static constexpr raft::Duration kLongSum{100'000};  // within kSpan
  static constexpr raft::Duration kSpan{2'000'000};

  raft::Time since_{};
  raft::Duration sum_{};
};

}  // namespace run
