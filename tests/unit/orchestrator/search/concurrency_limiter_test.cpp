// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/concurrency_limiter.h"

#include <gtest/gtest.h>

namespace search {
namespace {

using std::chrono::milliseconds;

constexpr std::uint64_t kGiB = std::uint64_t{1} << 30;

// A machine on which each cluster takes its share.
struct Machine {
  double busy_per_job = 0;
  std::uint64_t bytes_per_job = 0;
  double busy_with_others = 0;
  raft::Duration late{};
  raft::Time now{1};
  ConcurrencyLimiter pace{2, milliseconds(200)};

  unsigned jobs_after(unsigned seconds) {
    for (unsigned sample = 0; sample < 5 * seconds; ++sample) {
      now += milliseconds(200);
      const unsigned jobs = pace.jobs();
      pace.on_load({now, std::min(1.0, busy_with_others + busy_per_job * jobs), late,
                    8 * kGiB - bytes_per_job * jobs},
                   jobs);
    }
    return pace.jobs();
  }
};

TEST(ConcurrencyLimiter, fills_the_processors_but_leaves_room) {
  EXPECT_EQ(Machine{.busy_per_job = 0.1}.jobs_after(30), 6U);
  EXPECT_EQ(Machine{.busy_per_job = 0.9}.jobs_after(30), 1U);
  EXPECT_EQ(Machine{}.jobs_after(30), 24U);
}

TEST(ConcurrencyLimiter, leaves_memory_for_the_clusters_to_grow) {
  EXPECT_EQ((Machine{.bytes_per_job = 2 * kGiB}.jobs_after(30)), 3U);
}

TEST(ConcurrencyLimiter, gives_way_to_other_work_and_returns) {
  Machine machine{.busy_per_job = 0.05};
  const unsigned alone = machine.jobs_after(30);
  machine.busy_with_others = 0.8;
  EXPECT_EQ(machine.jobs_after(30), 1U);
  machine.busy_with_others = 0;
  EXPECT_EQ(machine.jobs_after(30), alone);
  machine.late = milliseconds(60);
  EXPECT_EQ(machine.jobs_after(30), 1U);
}

TEST(ConcurrencyLimiter, rests_after_an_unknown_verdict) {
  Machine machine;
  machine.jobs_after(30);
  machine.pace.on_unknown_verdict(machine.now);
  EXPECT_EQ(machine.jobs_after(5), 18U);
  EXPECT_EQ(machine.jobs_after(10), 24U);
}

}  // namespace
}  // namespace search
