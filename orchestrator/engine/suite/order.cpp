// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/order.h"

#include <algorithm>
#include <chrono>
#include <list>
#include <map>
#include <string>
#include <utility>

#include "orchestrator/run/expected_time.h"
#include "orchestrator/scenario/combinations.h"
#include "proxy/wire/seconds.h"

namespace engine {
namespace {

using Steps = std::vector<scenario::Step>;

// Only their orders of magnitude matter.
constexpr double kStartCost = 10;
constexpr double kOperationCost = 0.05;  // on each node
constexpr double kUnlimitedRate = 200;   // of each client, with `rate: 0`
constexpr double kChanceOfCondition = 0.25;
// Beside 1 for an aim that no earlier scenario had.
constexpr double kWorthOfAny = 0.01;
constexpr double kWorthOfRepetition = 0.4;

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

// Its points, and the parts of a combination.
std::vector<std::string> aims_of(const ScenarioFile& file) {
  std::vector<std::string> aims = file.scenario.points;
  if (const auto with_parts = scenario::file_with_parts_of(file.path)) {
    for (const std::string& part : scenario::parts_in_name(std::filesystem::path(file.path).stem()))
      aims.push_back(*with_parts / part);
  }
  return aims;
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
  struct Waiting {
    ScenarioFile file;
    double cost = 0;
    std::vector<std::string> aims;
  };
  std::list<Waiting> waiting;
  for (ScenarioFile& file : std::exchange(files, {})) {
    const double cost = expected_cost(file.scenario);
    std::vector<std::string> aims = aims_of(file);
    waiting.push_back({std::move(file), cost, std::move(aims)});
  }
  std::map<std::string, double> worth;  // of the aims that earlier scenarios had
  const auto worth_of = [&worth](const std::string& aim) -> double& {
    return worth.try_emplace(aim, 1).first->second;
  };
  const auto worth_per_cost = [&](const Waiting& one) {
    double sum = kWorthOfAny;
    for (const std::string& aim : one.aims)
      sum += worth_of(aim);
    return sum / one.cost;
  };
  while (!waiting.empty()) {
    const auto best = std::ranges::max_element(waiting, {}, worth_per_cost);
    for (const std::string& aim : best->aims)
      worth_of(aim) *= kWorthOfRepetition;
    files.push_back(std::move(best->file));
    waiting.erase(best);
  }
}

}  // namespace engine
