// SPDX-License-Identifier: Apache-2.0
#include "node/server/machine.h"

#include <gtest/gtest.h>

#include "raft/random.h"

namespace node {
namespace {

using namespace std::chrono_literals;

constexpr raft::Duration kOffset = 1'000'000s;

TEST(Machine, shows_the_true_time_without_a_fault) {
  const Machine machine;
  const Instant now = machine.at(7s, kOffset);
  EXPECT_EQ(now.mono, 7s);
  EXPECT_EQ(now.wall, 7s + kOffset);
  EXPECT_EQ(now.error, 0s);
  EXPECT_EQ(machine.when(9s), 9s);
  EXPECT_EQ(machine.per_event(), 0s);
}

TEST(Machine, is_slow_until_the_default_values_come) {
  Machine machine;
  machine.apply(SlowDown{3ms}, 1s);
  EXPECT_EQ(machine.per_event(), 3ms);
  machine.apply(SlowDown{}, 1s);
  EXPECT_EQ(machine.per_event(), 0s);
}

TEST(Machine, a_repaired_fast_clock_keeps_its_error) {
  Machine machine;
  machine.apply(SetClock{1'100'000, 0s}, 10s);
  EXPECT_EQ(machine.at(10s, kOffset).mono, 10s);
  EXPECT_EQ(machine.at(20s, kOffset).mono, 21s);
  EXPECT_EQ(machine.at(20s, kOffset).error, 1s);
  EXPECT_EQ(machine.when(21s), 20s);
  machine.apply(SetClock{}, 20s);
  EXPECT_EQ(machine.at(30s, kOffset).mono, 31s);
  EXPECT_EQ(machine.at(30s, kOffset).wall, 31s + kOffset);
  EXPECT_EQ(machine.when(31s), 30s);
}

TEST(Machine, a_jump_does_not_restart_a_drift) {
  Machine drifting;
  drifting.apply(SetClock{2'000'000, 0s, 0s, 10s}, 0s);
  Machine jumped = drifting;
  jumped.apply(SetClock{2'000'000, 1h, 0s, 10s}, 5s);
  EXPECT_EQ(jumped.at(20s, kOffset).mono, drifting.at(20s, kOffset).mono);
  EXPECT_EQ(jumped.at(20s, kOffset).wall, drifting.at(20s, kOffset).wall + 1h);
}

TEST(Machine, a_jump_changes_the_wall_clock_only) {
  Machine machine;
  machine.apply(SetClock{1'000'000, -1h}, 10s);
  EXPECT_EQ(machine.at(11s, kOffset).mono, 11s);
  EXPECT_EQ(machine.at(11s, kOffset).wall, 11s + kOffset - 1h);
  EXPECT_EQ(machine.at(11s, kOffset).error, 0s);
  machine.apply(SetClock{}, 12s);
  EXPECT_EQ(machine.at(13s, kOffset).wall, 13s + kOffset);
}

TEST(Machine, a_skew_moves_both_clocks_ahead_for_good) {
  Machine machine;
  machine.apply(SetClock{.rate = {}, .skew = 3s}, 10s);
  EXPECT_EQ(machine.at(10s, kOffset).wall, 13s + kOffset);
  EXPECT_LT(machine.when(12s), 10s);
  machine.apply(SetClock{}, 11s);
  EXPECT_EQ(machine.at(11s, kOffset).mono, 14s);
}

TEST(Machine, a_drifting_clock_reaches_its_rate_little_by_little) {
  Machine machine;
  machine.apply(SetClock{.rate = {2'000'000}, .drift = 8s}, 10s);
  EXPECT_EQ(machine.at(14s, kOffset).error, 1s);
  EXPECT_EQ(machine.at(18s, kOffset).error, 4s);
  EXPECT_EQ(machine.at(20s, kOffset).error, 6s);
  EXPECT_EQ(machine.when(15s), 14s);
}

// A timer armed for when(due) must fire at or after `due` on the node's clock, and at most 20 us
// late.
TEST(Machine, monotonic_time_never_goes_back_and_timers_are_never_early) {
  raft::Random random(5);
  const auto rate = std::get<0>(SetClock::parameters());
  Machine machine;
  raft::Time now = 5s;
  raft::Time shown{};
  for (int i = 0; i < 20'000; ++i) {
    if (random.below(50) == 0) {
      machine.apply(SetClock{random.between(rate.least.ppm, rate.most.ppm), -1s,
                             random.below(2) * 1ms, random.below(3) * 10'001us},
                    now);
    }
    now += raft::Duration(random.below(1000));
    const Instant instant = machine.at(now, kOffset);
    ASSERT_GE(instant.mono, shown);
    ASSERT_EQ(instant.mono - instant.error, now);
    shown = instant.mono;
    const raft::Time due = shown + raft::Duration(random.below(100'000));
    const raft::Time at = machine.when(due);
    ASSERT_GE(machine.at(at, kOffset).mono, due);
    if (due > shown) {
      ASSERT_LT(machine.at(at - 20us, kOffset).mono, due) << "the timer fires too late";
    }
  }
}

}  // namespace
}  // namespace node
