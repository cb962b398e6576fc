// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/check_schedule.h"

#include <gtest/gtest.h>

namespace run {
namespace {

using namespace std::chrono_literals;

raft::Duration interval_after(raft::Duration silence, bool backs_off) {
  CheckSchedule checks(5s, backs_off);
  checks.on_check(5s + silence);
  return checks.next() - 5s - silence;
}

TEST(CheckSchedule, BacksOffOnlyInALongSilenceOfASimulation) {
  EXPECT_EQ(interval_after(10s, true), 1s);
  EXPECT_EQ(interval_after(100s, true), 10s);
  EXPECT_EQ(interval_after(1h, true), 30s);
  EXPECT_EQ(interval_after(1h, false), 1s);
}

TEST(CheckSchedule, AnEventIsCheckedWithinASecond) {
  CheckSchedule checks(0s, true);
  checks.on_event(500ms);
  EXPECT_EQ(checks.next(), 1s);
  checks.on_check(100s);
  checks.on_event(102s);
  EXPECT_EQ(checks.next(), 103s);
  checks.on_check(103s);
  EXPECT_EQ(checks.next(), 104s);
}

}  // namespace
}  // namespace run
