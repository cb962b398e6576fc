// SPDX-License-Identifier: Apache-2.0
// Random scenarios over the whole language, simulated: no safety check may fail, and nothing may
// crash, hang, or end with exit code 3 or 4.
#include <cstdint>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/kit/seed.h"
#include "tests/language/random_run.h"

namespace language {
namespace {

// Several cases, so that they spread over the cores and the parts.
constexpr std::uint64_t kCases = 10;
constexpr std::uint64_t kSeedsPerCase = 300;

class RandomRuns : public testing::TestWithParam<std::uint64_t> {};

TEST_P(RandomRuns, find_no_fault_in_a_correct_node) {
  const std::uint64_t first = squall::seed_of_commit() + GetParam() * kSeedsPerCase;
  for (std::uint64_t seed = first; seed < first + kSeedsPerCase; ++seed) {
    const std::string problem = run_random_scenario(seed);
    if (!problem.empty()) ADD_FAILURE() << problem;
  }
}

// 3724 lowers max_snapshot_bytes below a snapshot. 14820 ends while a clock fault is on its way.
TEST(RareRuns, find_no_fault_in_a_correct_node) {
  for (const std::uint64_t seed : {3724U, 14820U})
    EXPECT_EQ(run_random_scenario(seed), "");
}

// Its state is too large for a snapshot during 30,000 entries.
// Tier: all.
TEST(RareRuns, do_not_save_a_large_state_after_each_entry) {
  EXPECT_EQ(run_random_scenario(21'993'596), "");
}

// Tier: all.
INSTANTIATE_TEST_SUITE_P(Seeds, RandomRuns, testing::Range<std::uint64_t>(0, kCases));

}  // namespace
}  // namespace language
