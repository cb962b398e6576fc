// SPDX-License-Identifier: Apache-2.0
// Decides how many clusters of processes run concurrently. They mostly wait for real time, so many
// fit on one CPU. But a cluster that runs late gets the verdict `unknown`. The limit rises
// additively while the machine has spare capacity, and falls when it has none, whoever causes the
// load.
#pragma once

#include <cstdint>

#include "raft/types.h"

namespace search {

// The machine since the last sample.
struct Load {
  raft::Time at{};
  double busy = 0;               // CPU utilization, 0 to 1
  raft::Duration late{};         // how late a sleeping process woke up
  std::uint64_t free_bytes = 0;  // of memory
};

class ConcurrencyLimiter {
 public:
  // `warm_up` is the time after which a new cluster shows its load.
  ConcurrencyLimiter(unsigned processors, raft::Duration warm_up);

  void on_load(const Load& load, unsigned running);
  void on_unknown_verdict(raft::Time now);
  unsigned jobs() const { return jobs_; }

 private:
  bool lacks_memory(const Load& load, unsigned running) const;

  unsigned max_jobs_;
  raft::Duration warm_up_;
  unsigned jobs_ = 1;
  double busy_ = 0;  // smoothed
  std::uint64_t max_free_bytes_ = 0;
  raft::Time may_rise_{};
  raft::Time may_fall_{};
};

}  // namespace search
