// SPDX-License-Identifier: Apache-2.0
// The thresholds on resources, and the rate of their samples.
#include <gtest/gtest.h>

#include "orchestrator/run/conditions/resource_limits.h"
#include "orchestrator/run/resource_sampler.h"

namespace run::resources_test {
namespace {

using Sample = evidence::ResourceSample;

TEST(ResourceLimits, JudgeThePeakAndTheGrowth) {
  evidence::ResourceSamples samples;
  for (std::int64_t second = 0; second < 100; ++second)
    samples.push_back({.at_us = second * 1'000'000,
                       .node = 1,
                       .incarnation = 1,
                       .threads = second,
                       .settled = 1});
  const auto outcomes = judge_resources({.threads = {{.amount = 99},
                                                     {.is_inclusive = true, .amount = 99},
                                                     {.is_of_growth = true, .amount = 50}}},
                                        samples);
  EXPECT_FALSE(outcomes.at(0).met);
  EXPECT_TRUE(outcomes.at(1).met);
  EXPECT_EQ(outcomes.at(2).observed, "it is 90 on n1");
}

TEST(ResourceLimits, NeverPassWithoutSamples) {
  const Sample one{.node = 1, .threads = 1};
  for (const auto& samples :
       std::vector<evidence::ResourceSamples>{{}, {one}, {one, one, {.node = 2}}}) {
    const StepResult outcome =
        judge_resources({.threads = {{.is_of_growth = true, .amount = 9}}}, samples).at(0);
    EXPECT_FALSE(outcome.met);
    EXPECT_EQ(outcome.about, Expectation::About::scenario);
  }
}

TEST(ResourceSampling, ADayHasFewSamples) {
  int samples = 0;
  for (raft::Duration at{}; at < std::chrono::hours(24); at += pause_after_sample(at, {}))
    ++samples;
  EXPECT_LT(samples, 2100);
}

}  // namespace
}  // namespace run::resources_test
