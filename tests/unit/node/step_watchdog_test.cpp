// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/step_watchdog.h"

#include <gmock/gmock.h>

namespace node {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

// The number of looks until the patience is over, or `most`. The program has computed before.
int looks_at(StepWatchdog& patience, std::chrono::milliseconds per_look, bool is_runnable,
             int most = 5000) {
  int looks = 0;
  for (; looks < most && !patience.is_over(); ++looks)
    patience.on_poll({1min + looks * per_look, is_runnable});
  return looks;
}

TEST(StepWatchdog, ends_a_step_after_its_processor_time) {
  StepWatchdog patience;
  EXPECT_EQ(looks_at(patience, 100ms, true), 101);
  EXPECT_THAT(patience.complaint("raft.go:7"),
              HasSubstr("10 s of processor time. It probably spins at raft.go:7"));
}

TEST(StepWatchdog, waits_for_a_program_that_gets_no_processor) {
  StepWatchdog patience;
  looks_at(patience, 1ms, true);
  EXPECT_FALSE(patience.is_over());
}

TEST(StepWatchdog, ends_a_blocked_step_even_if_it_polls) {
  for (const auto per_look : {0ms, 1ms}) {
    StepWatchdog patience;
    EXPECT_EQ(looks_at(patience, per_look, false), 100);
    EXPECT_THAT(patience.complaint(""), HasSubstr("blocked for 10 s"));
    EXPECT_THAT(patience.complaint(""), testing::Not(HasSubstr("spins")));
  }
}

TEST(StepWatchdog, limits_the_bytes_of_a_step_and_not_its_lines) {
  StepWatchdog patience;
  for (int line = 0; line < 100'000; ++line)
    patience.on_output(100);
  EXPECT_FALSE(patience.is_over());
  patience.on_output(StepWatchdog::kMaxOutput);
  EXPECT_THAT(patience.complaint(""), HasSubstr("256 MiB of output"));
}

}  // namespace
}  // namespace node
