// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/concurrency_limiter.h"

#include <algorithm>
#include <chrono>

namespace search {
namespace {

constexpr unsigned kJobsPerCpu = 12;
constexpr double kRisesBelow = 0.55;
constexpr double kFallsAbove = 0.75;
constexpr double kWeightOfSample = 0.3;
constexpr raft::Duration kTooLate = std::chrono::milliseconds(25);  // nodes log a stall from 50 ms
constexpr raft::Duration kMinTimeBetweenDecreases = std::chrono::seconds(1);
constexpr raft::Duration kCooldownAfterUnknown = std::chrono::seconds(10);
constexpr std::uint64_t kSpareBytes = std::uint64_t{256} << 20;

}  // namespace

ConcurrencyLimiter::ConcurrencyLimiter(unsigned processors, raft::Duration warm_up)
    : max_jobs_(kJobsPerCpu * processors), warm_up_(warm_up) {}

void ConcurrencyLimiter::on_load(const Load& load, unsigned running) {
  busy_ += kWeightOfSample * (load.busy - busy_);
  max_free_bytes_ = std::max(max_free_bytes_, load.free_bytes);
  if (may_rise_ == raft::Time{}) may_rise_ = load.at + warm_up_;
  const bool is_full = lacks_memory(load, running);
  if (busy_ > kFallsAbove || load.late > kTooLate || load.free_bytes < kSpareBytes) {
    may_rise_ = std::max(may_rise_, load.at + kMinTimeBetweenDecreases);
    if (load.at < may_fall_) return;
    jobs_ = std::max(jobs_, 2U) - 1;
    may_fall_ = load.at + kMinTimeBetweenDecreases;
  } else if (!is_full && std::max(busy_, load.busy) < kRisesBelow && running == jobs_ &&
             load.at >= may_rise_) {
    jobs_ = std::min(jobs_ + 1, max_jobs_);
    may_rise_ = load.at + warm_up_;
  }
}

void ConcurrencyLimiter::on_unknown_verdict(raft::Time now) {
  jobs_ = std::max(1U, jobs_ * 3 / 4);
  may_rise_ = now + kCooldownAfterUnknown;
}

// Two more clusters must fit, because a cluster grows while it runs.
bool ConcurrencyLimiter::lacks_memory(const Load& load, unsigned running) const {
  const std::uint64_t per_cluster = (max_free_bytes_ - load.free_bytes) / std::max(running, 1U);
  return load.free_bytes < kSpareBytes + 2 * per_cluster;
}

}  // namespace search
