// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/order.h"

#include <algorithm>
#include <chrono>
#include <list>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/run/expected_time.h"
#include "orchestrator/scenario/combinations.h"
#include "orchestrator/scenario/language.h"
#include "proxy/wire/seconds.h"

namespace engine {
namespace {

using Steps = std::vector<scenario::Step>;

// Only their orders of magnitude matter.
constexpr double kStartCost = 10;
constexpr double kOperationCost = 0.05;  // on each node
constexpr double kUnlimitedRate = 200;   // of each client, with `rate: 0`
constexpr double kChanceOfCondition = 0.25;
constexpr double kMinCost = 0.001;
// Most bugs need a situation that somebody has built a file for.
constexpr double kWeightOfSituation = 8;
constexpr double kWeightOfCombinedFile = 6;  // its combinations share that
constexpr double kWeightOfOtherFile = 0.5;
constexpr double kWeightOfAim = 1;
constexpr double kWeightOfDetail = 0.25;
constexpr double kWeightOfReachedPoint = 0.1;  // a run reaches about thirty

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

// What a scenario exercises, with a weight for each thing.
using Features = std::map<std::string, double>;

Features declared_features(const ScenarioFile& file) {
  Features features;
  for (const std::string& point : file.scenario.points)
    features["aim " + point] = kWeightOfAim;
  const std::filesystem::path path = file.path;
  const auto with_parts = scenario::file_with_parts_of(path);
  features["file " + with_parts.value_or(path).string()] = with_parts ? kWeightOfCombinedFile
                                                           : file.scenario.points.empty()
                                                               ? kWeightOfOtherFile
                                                               : kWeightOfSituation;
  if (with_parts) {
    for (const std::string& part : scenario::parts_in_name(path.stem()))
      features["part " + (*with_parts / part).string()] = kWeightOfDetail;
  }
  std::set<std::string_view> faults;
  for (const scenario::Step* step : scenario::all_steps(file.scenario.steps)) {
    if (const auto* fault = std::get_if<scenario::FaultStep>(&step->action))
      faults.insert(scenario::name_of(*fault));
  }
  for (const std::string_view fault : faults)
    features[fmt::format("fault {}", fault)] = kWeightOfDetail;
  // Some bugs show only under load, or need one fault on top of another.
  features[fmt::format("mix {} {}", faults, file.scenario.workload.has_value())] = kWeightOfDetail;
  return features;
}

struct Waiting {
  ScenarioFile file;
  std::optional<PastRun> past{};
  std::ptrdiff_t rank = 0;  // higher is earlier; 0 if it has not proven its worth
  double cost = 0;
  std::vector<std::pair<double*, double>> features{};  // the novelty of each, and its weight

  bool has_failed() const { return past && past->has_failed; }
  double worth_per_cost() const {
    double sum = 0;
    for (const auto& [novelty, weight] : features)
      sum += *novelty * weight;
    return sum / cost;
  }
};

}  // namespace

double expected_cost(scenario::Scenario scenario) {
  cut_loops_with_until(scenario.steps);
  const double nodes = scenario.cluster.nodes;
  const double seconds = squall::in_seconds(run::expected_time(scenario));
  const double operations = scenario.workload ? operations_of(*scenario.workload, seconds) : 0;
  return nodes * (kStartCost + seconds + kOperationCost * operations) +
         cost_of_steps(scenario.steps, nodes);
}

void put_telling_first(std::vector<ScenarioFile>& files, const PastRunOf& past_run_of,
                       const std::vector<std::string>& proven) {
  std::list<Waiting> waiting;
  for (ScenarioFile& file : std::exchange(files, {})) {
    std::optional<PastRun> past = past_run_of(file);
    const auto names_it = [&file](const std::string& end) { return file.path.ends_with(end); };
    const std::ptrdiff_t rank = proven.end() - std::ranges::find_if(proven, names_it);
    waiting.push_back({std::move(file), std::move(past), rank});
  }
  // Otherwise the few that ran before a --fail-fast would look better than all others.
  const bool is_measured =
      std::ranges::all_of(waiting, [](const Waiting& one) { return one.past.has_value(); });
  std::map<std::string, double> novelty;  // 1 for a feature that no earlier scenario had
  for (Waiting& one : waiting) {
    Features features = declared_features(one.file);
    one.cost = std::max(expected_cost(one.file.scenario), kMinCost);
    if (is_measured && one.past) {
      one.cost = std::max(one.past->seconds, kMinCost);
      for (const unsigned point : one.past->points)
        features[fmt::format("reached {}", point)] = kWeightOfReachedPoint;
    }
    for (const auto& [name, weight] : features)
      one.features.emplace_back(&novelty.try_emplace(name, 1).first->second, weight);
  }
  while (!waiting.empty()) {
    const auto best = std::ranges::max_element(waiting, {}, [](const Waiting& one) {
      return one.has_failed() ? std::tuple(true, std::ptrdiff_t{}, -one.cost)
                              : std::tuple(false, one.rank, one.worth_per_cost());
    });
    // 1, 1/2, 1/3 and so on: a second way to a rule is still worth a try.
    for (const auto& [of_feature, weight] : best->features)
      *of_feature /= 1 + *of_feature;
    files.push_back(std::move(best->file));
    waiting.erase(best);
  }
}

}  // namespace engine
