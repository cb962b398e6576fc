// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "orchestrator/engine/monitor/cpu.h"

namespace commands {
namespace {

using namespace std::chrono_literals;

// The seconds of real time until a budget of 30 s is spent.
int seconds_until_spent(std::chrono::milliseconds processor_time_per_second) {
  int seconds = 0;
  engine::CpuBudget budget(30s, {[&] { return 1h + seconds * 1s; },
                                 [&] { return 1min + seconds * processor_time_per_second; }});
  while (!budget.is_spent())
    ++seconds;
  return seconds;
}

TEST(CpuBudget, lasts_longer_on_a_busy_machine) {
  EXPECT_EQ(seconds_until_spent(1000ms), 30);
  EXPECT_EQ(seconds_until_spent(250ms), 120);
}

TEST(CpuBudget, ends_for_programs_that_only_sleep) {
  EXPECT_EQ(seconds_until_spent(0ms), 300);
}

}  // namespace
}  // namespace commands
