// SPDX-License-Identifier: Apache-2.0
// Random scenarios over the whole language, simulated: no safety check may fail, and nothing may
// crash, hang, or end with exit code 3 or 4. SQUALL_SEEDS=FIRST-LAST runs other ones.
#include <cstdlib>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/language/random_run.h"

namespace language {
namespace {

// Several cases, so that ctest can run them at the same time.
constexpr std::uint64_t kCases = 4;

class RandomRuns : public testing::TestWithParam<std::uint64_t> {};

TEST_P(RandomRuns, find_no_fault_in_a_correct_node) {
  std::uint64_t first = 1;
  std::uint64_t last = 100;
  if (const char* range = std::getenv("SQUALL_SEEDS")) {
    ASSERT_EQ(std::sscanf(range, "%lu-%lu", &first, &last), 2) << "SQUALL_SEEDS=1-500";
  }
  for (std::uint64_t seed = first + GetParam(); seed <= last; seed += kCases) {
    const std::string problem = run_random_scenario(seed);
    if (!problem.empty()) ADD_FAILURE() << problem;
  }
}

// 3724 lowers max_snapshot_bytes below a snapshot. 14820 ends while a clock fault is on its way.
TEST(RareRuns, find_no_fault_in_a_correct_node) {
  for (const std::uint64_t seed : {3724U, 14820U})
    EXPECT_EQ(run_random_scenario(seed), "");
}

INSTANTIATE_TEST_SUITE_P(Seeds, RandomRuns, testing::Range<std::uint64_t>(0, kCases));

}  // namespace
}  // namespace language
