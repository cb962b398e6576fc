// SPDX-License-Identifier: Apache-2.0
// Measures the machine for ConcurrencyLimiter.
#pragma once

#include <optional>

#include "orchestrator/search/campaign/concurrency_limiter.h"

namespace search {

class LoadMeter {
 public:
  LoadMeter();

  // This process woke up so much later than it had asked.
  void woke_late(raft::Duration late);
  // Nothing if the last sample is too recent.
  std::optional<Load> sample();

 private:
  struct Ticks {
    std::uint64_t idle = 0;
    std::uint64_t all = 0;
  };
  static Ticks read_ticks();

  Ticks ticks_;
  raft::Time sampled_at_;
  raft::Duration late_{};
};

}  // namespace search
