// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/test_progress.h"

#include <gtest/gtest.h>

namespace commands {
namespace {

std::string shortened(std::initializer_list<std::string_view> lines) {
  TestProgress progress(false);
  std::string text;
  for (const std::string_view line : lines)
    text += progress.on_line(line);
  return text + progress.closing();
}

TEST(TestProgress, shows_failures_with_their_output_and_counts_all) {
  EXPECT_EQ(shortened({"    Start 1: a.b", "1/5 Test #1: a.b .......   Passed    0.01 sec",
                       "2/5 Test #3: c .........***Failed    0.20 sec", "c.cpp:7: Failure",
                       "3/5 Test #2: d .........***Skipped   0.00 sec",
                       "4/5 Test #4: e .........***Exception: SegFault  0.10 sec",
                       "5/5 Test #5: f .........***Timeout 300.02 sec"}),
            "Failed: c\nc.cpp:7: Failure\nException: SegFault: e\nTimeout: f\n"
            "1 passed, 3 failed, 1 skipped\n");
}

TEST(TestProgress, does_not_count_the_tests_of_a_ctest_inside_a_failed_test) {
  EXPECT_EQ(shortened({"1/2 Test #1: asan ....***Failed   99.00 sec",
                       "1/9 Test #1: x ....   Passed    0.01 sec",
                       "2/9 Test #2: y ....***Failed    0.01 sec",
                       "2/2 Test #2: tsan ....   Passed   45.00 sec"}),
            "Failed: asan\n2/9 Test #2: y ....***Failed    0.01 sec\n[2/2] 1 failed; tsan\n"
            "1 passed, 1 failed, 0 skipped\n");
}

TEST(TestProgress, claims_nothing_if_no_test_ran) {
  EXPECT_EQ(shortened({"  Test #1: a.b", "Total Tests: 1"}), "  Test #1: a.b\nTotal Tests: 1\n");
}

}  // namespace
}  // namespace commands
