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
constexpr double kWorthOfRepetition = 0.4;
// Most bugs break a rule that a scenario aims at, and a combination costs about twice as much.
constexpr std::size_t kAimedPerCombination = 10;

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

struct Waiting {
  ScenarioFile file;
  double cost = 0;
  std::vector<std::string> parts{};  // of a combination, each with the path of its file
};

Waiting waiting_for_turn(ScenarioFile file) {
  Waiting one{.file = std::move(file)};
  one.cost = expected_cost(one.file.scenario);
  const std::filesystem::path path = one.file.path;
  if (const auto with_parts = scenario::file_with_parts_of(path)) {
    for (const std::string& part : scenario::parts_in_name(path.stem()))
      one.parts.push_back(*with_parts / part);
  }
  return one;
}

// Next comes the combination that has the most new parts for its cost.
std::list<Waiting> by_novelty(std::list<Waiting> waiting) {
  std::map<std::string, double> worth;  // of the parts that earlier ones had; a new one has 1
  const auto worth_of = [&worth](const std::string& part) -> double& {
    return worth.try_emplace(part, 1).first->second;
  };
  const auto worth_per_cost = [&](const Waiting& one) {
    double sum = 0;
    for (const std::string& part : one.parts)
      sum += worth_of(part);
    return sum / one.cost;
  };
  std::list<Waiting> sorted;
  while (!waiting.empty()) {
    const auto best = std::ranges::max_element(waiting, {}, worth_per_cost);
    for (const std::string& part : best->parts)
      worth_of(part) *= kWorthOfRepetition;
    sorted.splice(sorted.end(), waiting, best);
  }
  return sorted;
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
  std::list<Waiting> aimed;
  std::list<Waiting> combinations;
  std::list<Waiting> others;
  for (ScenarioFile& file : std::exchange(files, {})) {
    Waiting one = waiting_for_turn(std::move(file));
    std::list<Waiting>& group = !one.parts.empty()                 ? combinations
                                : one.file.scenario.points.empty() ? others
                                                                   : aimed;
    group.push_back(std::move(one));
  }
  const auto is_cheaper = [](const Waiting& a, const Waiting& b) { return a.cost < b.cost; };
  aimed.sort(is_cheaper);
  others.sort(is_cheaper);
  combinations = by_novelty(std::move(combinations));
  const auto take = [&files](std::list<Waiting>& group, std::size_t count) {
    for (; count > 0 && !group.empty(); --count, group.pop_front())
      files.push_back(std::move(group.front().file));
  };
  while (!aimed.empty() || !combinations.empty()) {
    take(aimed, kAimedPerCombination);
    take(combinations, 1);
  }
  take(others, others.size());
}

}  // namespace engine
