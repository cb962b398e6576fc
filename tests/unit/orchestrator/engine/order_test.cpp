// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/order.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace engine {
namespace {

ScenarioFile file_that_sleeps(const char* path, int seconds) {
  ScenarioFile file{path, {}};
  scenario::SleepStep sleep;
  sleep.duration = std::chrono::seconds(seconds);
  file.scenario.steps.emplace_back().action = sleep;
  file.scenario.cluster.nodes = 3;
  return file;
}

TEST(SuiteOrder, has_scenarios_with_points_first_and_then_the_cheapest) {
  std::vector files{file_that_sleeps("loaded", 2), file_that_sleeps("large", 2),
                    file_that_sleeps("long", 3), file_that_sleeps("short", 2),
                    file_that_sleeps("aimed", 20)};
  files[0].scenario.workload.emplace();
  files[1].scenario.cluster.nodes = 5;
  files[4].scenario.points = {"log.shorter"};
  put_telling_first(files);
  const auto at = [](const char* path) { return testing::Field(&ScenarioFile::path, path); };
  EXPECT_THAT(
      files, testing::ElementsAre(at("aimed"), at("short"), at("long"), at("large"), at("loaded")));
}

TEST(SuiteOrder, counts_each_round_of_a_loop_unless_a_condition_ends_it) {
  scenario::RepeatStep repeat{100, {}};
  repeat.steps.emplace_back().action = scenario::RestartStep{};
  const auto cost = [&repeat] {
    scenario::Scenario scenario;
    scenario.steps.emplace_back().action = repeat;
    return expected_cost(scenario);
  };
  const double of_all_rounds = cost();
  repeat.until.emplace();
  EXPECT_LT(10 * cost(), of_all_rounds);
}

}  // namespace
}  // namespace engine
