// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/order.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <string>
#include <utility>

#include "orchestrator/run/expected_time.h"
#include "proxy/wire/seconds.h"

namespace engine {
namespace {

using Steps = std::vector<scenario::Step>;

// Only their orders of magnitude matter.
constexpr double kStartCost = 10;
constexpr double kOperationCost = 0.05;  // on each node
constexpr double kUnlimitedRate = 200;   // of each client, with `rate: 0`
constexpr double kChanceOfCondition = 0.25;

// Such a loop is a wait, and its limits are far beyond what a correct server needs.
void cut_loops_with_until(Steps& steps) {
  for (scenario::Step& step : steps) {
    if (auto* repeat = std::get_if<scenario::RepeatStep>(&step.action); repeat && repeat->until) {
      repeat->times = 1;
      repeat->most_times.reset();
    }
    if (Steps* inner = scenario::inner_steps(step)) cut_loops_with_until(*inner);
  }
}

// Of the operations and restarts that the steps ask for.
double cost_of_steps(const Steps& steps, double nodes) {
  double sum = 0;
  for (const scenario::Step& step : steps) {
    const Steps* inner = scenario::inner_steps(step);
    double cost = inner != nullptr ? cost_of_steps(*inner, nodes) : 0;
    if (const auto* repeat = std::get_if<scenario::RepeatStep>(&step.action)) {
      cost *= std::max(repeat->times, 1U);
    } else if (const auto* agree = std::get_if<scenario::AgreeStep>(&step.action)) {
      cost = kOperationCost * nodes * agree->times * agree->parallel;
    } else if (const auto* start = std::get_if<scenario::StartStep>(&step.action)) {
      cost = kOperationCost * nodes * start->count;
    } else if (const auto* operation = std::get_if<scenario::OperationStep>(&step.action)) {
      cost = kOperationCost * nodes * operation->times;
    } else if (std::holds_alternative<scenario::RestartStep>(step.action)) {
      cost = kStartCost;
    }
    sum +=
        cost * (step.only_if || step.unless ? kChanceOfCondition : step.chance.value_or(100) / 100);
  }
  return sum;
}

double operations_of(const scenario::WorkloadSpec& load, double seconds) {
  const double in_time = seconds * (load.rate > 0 ? load.rate : load.clients * kUnlimitedRate);
  const auto most = static_cast<double>(load.operations * load.clients);
  return most > 0 ? std::min(in_time, most) : in_time;
}

}  // namespace

double expected_cost(scenario::Scenario scenario) {
  cut_loops_with_until(scenario.steps);
  const double nodes = scenario.cluster.nodes;
  const double seconds = squall::in_seconds(run::expected_time(scenario));
  const double operations = scenario.workload ? operations_of(*scenario.workload, seconds) : 0;
  return nodes * (kStartCost + seconds + kOperationCost * operations) +
         cost_of_steps(scenario.steps, nodes);
}

void put_telling_first(std::vector<ScenarioFile>& files) {
  std::map<std::string, double> costs;  // by path
  for (const ScenarioFile& file : files)
    costs[file.path] = expected_cost(file.scenario);
  std::ranges::stable_sort(files, {}, [&costs](const ScenarioFile& file) {
    return std::pair(file.scenario.points.empty(), costs.at(file.path));
  });
}

}  // namespace engine
