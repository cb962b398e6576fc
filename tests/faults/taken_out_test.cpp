// SPDX-License-Identifier: Apache-2.0
// Each scenario of scenarios/network needs its faults. The network of these tests accepts a rule
// and then lets the messages pass, and an expectation of the scenario must notice that.
#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/scenario/files.h"
#include "tests/faults/simulation.h"

namespace faults {
namespace {

class NetworkScenario : public testing::TestWithParam<std::filesystem::path> {
 protected:
  std::string unmet(const Simulation& run) const {
    for (const evidence::FaultEvent& event : run.faults) {
      const auto* expectation = std::get_if<evidence::Expectation>(&event.detail);
      if (expectation && !expectation->met) return expectation->text;
    }
    for (const std::string& id : scenario_.points) {
      if (run.result.points[checks::find_point(id).value()] == 0) return id;
    }
    return {};
  }
  // The ids of the faults of the network, in their order.
  std::vector<std::string> rules() const {
    std::vector<std::string> ids;
    for (const scenario::Step& step : scenario_.steps) {
      const auto* fault = std::get_if<scenario::FaultStep>(&step.action);
      if (step.if_supported) continue;  // it is for servers
      if (fault && !std::holds_alternative<scenario::KillFault>(fault->fault))
        ids.push_back(fault->id);
    }
    return ids;
  }

  scenario::Scenario scenario_ = valid(scenario::read_scenario(GetParam()));
};

TEST_P(NetworkScenario, fails_if_any_one_of_its_faults_does_not_happen) {
  ASSERT_FALSE(rules().empty());
  for (const std::string& rule : rules()) {
    const Simulation run(scenario_, [&](const std::string& id) { return id == rule; });
    EXPECT_NE(unmet(run), "") << "without " << rule;
  }
}

// The proxy's count of affected messages does not show that the nodes noticed anything.
TEST_P(NetworkScenario, shows_an_effect_beyond_the_count_of_its_fault) {
  const auto fails_without = [this](const std::string& rule) {
    scenario::Scenario blind = scenario_;
    for (scenario::Step& step : blind.steps) {
      const auto* expect = std::get_if<scenario::ExpectStep>(&step.action);
      const auto* wait = std::get_if<scenario::WaitForStep>(&step.action);
      if (!expect && !wait) continue;
      const auto* count =
          std::get_if<scenario::AffectedCondition>(wait ? &wait->condition : &expect->condition);
      if (count && count->by == rule) step.action = scenario::SleepStep{std::chrono::seconds(1)};
    }
    return !unmet(Simulation(blind, [&](const std::string& id) { return id == rule; })).empty() &&
           unmet(Simulation(blind)).empty();
  };
  EXPECT_TRUE(std::ranges::any_of(rules(), fails_without));
}

// Tier: all.
INSTANTIATE_TEST_SUITE_P(Shipped, NetworkScenario,
                         testing::ValuesIn(scenario::scenario_files({SQUALL_SOURCE_DIR
                                                                     "/scenarios/network"})),
                         [](const auto& file) { return file.param.stem().string(); });

}  // namespace
}  // namespace faults
