// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/order.h"

#include <map>
#include <ranges>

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

using Past = std::map<std::string, PastRun>;

std::vector<std::string> order_of(std::vector<ScenarioFile> files, const Past& past = {},
                                  const std::vector<std::string>& proven = {}) {
  const auto past_run_of = [&past](const ScenarioFile& file) {
    return past.contains(file.path) ? std::optional(past.at(file.path)) : std::nullopt;
  };
  put_telling_first(files, past_run_of, proven);
  return files | std::views::transform(&ScenarioFile::path) | std::ranges::to<std::vector>();
}

TEST(SuiteOrder, has_the_proven_scenarios_next_after_those_that_failed) {
  const std::vector files{file_that_sleeps("a/cheap", 1), file_that_sleeps("a/second", 5),
                          file_that_sleeps("a/first", 9), file_that_sleeps("a/failed", 20)};
  EXPECT_THAT(order_of(files, {{"a/failed", {.has_failed = true}}}, {"/first", "/gone", "/second"}),
              testing::ElementsAre("a/failed", "a/first", "a/second", "a/cheap"));
}

TEST(SuiteOrder, has_scenarios_with_points_first_and_then_the_cheapest) {
  std::vector files{file_that_sleeps("large", 2), file_that_sleeps("long", 3),
                    file_that_sleeps("short", 2), file_that_sleeps("aimed", 20)};
  files[0].scenario.cluster.nodes = 5;
  files[3].scenario.points = {"log.shorter"};
  EXPECT_THAT(order_of(files), testing::ElementsAre("aimed", "short", "long", "large"));
}

TEST(SuiteOrder, tries_another_point_before_the_same_one_again) {
  std::vector files{file_that_sleeps("first", 1), file_that_sleeps("again", 1),
                    file_that_sleeps("other", 1)};
  files[0].scenario.points = files[1].scenario.points = {"log.shorter"};
  files[2].scenario.points = {"vote.rival"};
  EXPECT_THAT(order_of(files), testing::ElementsAre("first", "other", "again"));
}

TEST(SuiteOrder, begins_with_the_cheapest_of_those_that_failed) {
  const std::vector files{file_that_sleeps("new", 1), file_that_sleeps("slow", 90),
                          file_that_sleeps("fast", 50), file_that_sleeps("passed", 2)};
  const Past past{{"slow", {.has_failed = true}}, {"fast", {.has_failed = true}}, {"passed", {}}};
  EXPECT_THAT(order_of(files, past), testing::ElementsAre("fast", "slow", "new", "passed"));
}

TEST(SuiteOrder, uses_the_measurements_once_every_scenario_has_them) {
  const std::vector files{file_that_sleeps("a", 1), file_that_sleeps("b", 2),
                          file_that_sleeps("c", 3)};
  Past past{{"b", {.seconds = 1, .points = {1, 2}}}, {"c", {.seconds = 1, .points = {3, 4, 5}}}};
  EXPECT_THAT(order_of(files, past), testing::ElementsAre("a", "b", "c"));
  past["a"] = {.seconds = 1, .points = {3, 4}};
  EXPECT_THAT(order_of(files, past), testing::ElementsAre("c", "b", "a"));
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
