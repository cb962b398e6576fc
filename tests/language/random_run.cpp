// SPDX-License-Identifier: Apache-2.0
#include "tests/language/random_run.h"

#include <algorithm>
#include <ctime>
#include <set>
#include <sstream>
#include <stdexcept>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/checks/judge.h"
#include "orchestrator/cluster/simulated_cluster.h"
#include "orchestrator/run/runner.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/writer.h"
#include "orchestrator/search/shrink/shrinker.h"
#include "tests/language/random_scenario.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace language {
namespace {

using scenario::Scenario;
using scenario::Step;

// Processor time for one simulation. Most take a few milliseconds.
constexpr std::clock_t kPatience = 60 * CLOCKS_PER_SEC;
constexpr std::clock_t kShrinkPatience = 5 * CLOCKS_PER_SEC;

// Notes the first expectation that fails, and ends a simulation that takes too long.
class Observer final : public run::RunObserver {
 public:
  void on_event(const run::RunEvent& event, raft::Duration, raft::Duration, raft::Time) override {
    const auto* expectation = run::get_event<run::Expectation>(event);
    if (expectation != nullptr && !expectation->met && !failed) failed = *expectation;
    if (const auto* ended = run::get_event<run::RunEnded>(event)) {
      was_cut_short = ended->reason == run::RunEnded::Reason::time_limit;
    }
  }
  void on_progress(const run::Counts&, raft::Duration) override {
    if (++calls_ % 1024 == 0 && std::clock() - began_ > kPatience) {
      throw std::runtime_error("the simulation hangs, or takes a minute of processor time");
    }
  }
  bool violation_found() override { return false; }

  std::optional<run::Expectation> failed;
  bool was_cut_short = false;  // by the scenario's time limit

 private:
  std::clock_t began_ = std::clock();
  unsigned calls_ = 0;
};

struct Outcome {
  std::string problem;             // empty: the system was correct, and squall agrees
  std::optional<int> failed_step;  // its number, if an expectation of the scenario itself failed
};

bool has_clock_fault(const std::vector<Step>& steps) {
  return std::any_of(steps.begin(), steps.end(), [](const Step& step) {
    if (const auto* inner = scenario::inner_steps(step)) return has_clock_fault(*inner);
    const auto* fault = std::get_if<scenario::FaultStep>(&step.action);
    const auto* machine = fault ? std::get_if<scenario::MachineFault>(&fault->fault) : nullptr;
    return machine && std::holds_alternative<node::SetClock>(machine->effect);
  });
}

// Whether the check may fail although the node is correct. Leases rely on clocks that run at nearly
// the same rate.
bool may_fail(const std::string& check, const Scenario& scenario) {
  if (check == "expectations") return true;
  const bool reads = check == "linearizable" || check == "no_stale_read" ||
                     check == "monotonic_sessions" || check == "exactly_once";
  return reads && scenario.cluster.settings.raft.reads == raft::Reads::lease &&
         has_clock_fault(scenario.steps);
}

std::string first_accusation(const checks::Result& result, const Scenario& scenario,
                             bool was_cut_short) {
  for (const checks::CheckResult& check : result.checks) {
    if (check.verdict == checks::Verdict::fail && !may_fail(check.name, scenario)) {
      return fmt::format("check {}: {}", check.name, check.message);
    }
    if (check.verdict == checks::Verdict::unknown &&
        (check.name == "evidence" || check.name == "conservation") && !was_cut_short) {
      return fmt::format("the evidence is incomplete: {}", check.message);
    }
  }
  return {};
}

Outcome simulate(const Scenario& scenario) {
  const cluster::TemporaryFolder folder;
  Observer observer;
  try {
    cluster::SimulatedCluster cluster(scenario, evidence::RunFolder{folder.path()});
    run::Runner(scenario, cluster, folder.path(), {"simulated", "", ""}, observer).run();
    const auto& failed = observer.failed;
    const checks::Result result = checks::judge(folder.path());
    // The verdict is unknown if a wiped member caused the violation.
    if (result.verdict == checks::Verdict::fail && failed &&
        failed->about == run::Expectation::About::safety && !may_fail("linearizable", scenario)) {
      return {fmt::format("expected: {}; observed: {}", failed->text, failed->observed), {}};
    }
    return {first_accusation(result, scenario, observer.was_cut_short),
            failed ? std::optional(failed->number) : std::nullopt};
  } catch (const std::exception& error) {
    return {fmt::format("exit code 3: {}", error.what()), {}};
  }
}

// The scenario as the reader returns it, with the positions of its steps.
std::variant<Scenario, int> read_back(const Scenario& scenario) {
  scenario::ReadResult result = scenario::read_scenario(scenario::write_scenario(scenario), "x");
  if (const auto* errors = std::get_if<scenario::Errors>(&result)) return errors->front().at.line;
  return std::get<Scenario>(std::move(result));
}

// Removes a step, and those that need its id.
std::optional<Scenario> without(Scenario scenario, std::size_t step) {
  while (step < scenario.steps.size() && scenario.steps.size() > 1) {
    scenario.steps.erase(scenario.steps.begin() + static_cast<std::ptrdiff_t>(step));
    const auto result = read_back(scenario);
    if (const auto* valid = std::get_if<Scenario>(&result)) return *valid;
    // The writer begins each step with two spaces and a dash.
    std::istringstream lines(scenario::write_scenario(scenario));
    std::size_t begun = 0;
    int number = 0;
    for (std::string line; number < std::get<int>(result) && std::getline(lines, line); ++number) {
      if (line.starts_with("  - ")) ++begun;
    }
    step = begun - 1;
  }
  return std::nullopt;
}

unsigned number_of_steps(const Step& step) {
  return static_cast<unsigned>(scenario::all_steps({step}).size());
}

// The place in `steps` of the step with this number, or of the `repeat` around it.
std::size_t place_of(int number, const std::vector<Step>& steps) {
  std::size_t place = 0;
  for (auto last = static_cast<int>(number_of_steps(steps[0])); last < number;
       last += static_cast<int>(number_of_steps(steps[place])))
    ++place;
  return place;
}

// "check log_matching", so that two problems of one kind are the same.
std::string kind_of(const std::string& problem) {
  return problem.substr(0, problem.find(':'));
}

Scenario shrunk(const Scenario& scenario, const std::string& problem) {
  const std::clock_t deadline = std::clock() + kShrinkPatience;
  search::Shrinker shrinker(scenario, [&](const Scenario& smaller, unsigned /*seeds*/) {
    const bool recurs =
        std::clock() < deadline && kind_of(problem_with(smaller)) == kind_of(problem);
    return recurs ? std::optional(smaller.seed) : std::nullopt;
  });
  shrinker.shrink();
  return shrinker.best();
}

}  // namespace

std::string problem_with(const Scenario& scenario) {
  return simulate(scenario).problem;
}

std::string run_random_scenario(std::uint64_t seed) {
  Scenario scenario = scenario::random_short_scenario(seed);
  const auto read = read_back(scenario);
  if (!std::holds_alternative<Scenario>(read) || std::get<Scenario>(read) != scenario) {
    return fmt::format("exit code 4: seed {} reads back differently:\n{}", seed,
                       scenario::write_scenario(scenario));
  }
  for (;;) {
    const Outcome outcome = simulate(scenario);
    if (!outcome.problem.empty()) {
      const Scenario smallest = shrunk(scenario, outcome.problem);
      return fmt::format("seed {}: {}\n# {}\n{}", seed, outcome.problem, problem_with(smallest),
                         scenario::write_scenario(smallest));
    }
    if (outcome.failed_step.value_or(0) == 0) return {};
    auto rest = without(scenario, place_of(*outcome.failed_step, scenario.steps));
    if (!rest) return {};
    scenario = *std::move(rest);
  }
}

}  // namespace language
