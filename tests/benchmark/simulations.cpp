// SPDX-License-Identifier: Apache-2.0
#include "tests/benchmark/simulations.h"

#include <chrono>
#include <ctime>
#include <stdexcept>
#include <variant>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/commands/soak.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/search/grammar/generator.h"

namespace benchmark {
namespace {

constexpr const char* kIdle = R"(version: 1
name: idle
seed: 1
time_limit: {limit}s
cluster: {{nodes: 5, election_timeout: {{min: 500ms, max: 1000ms}}, heartbeat_interval: 100ms}}
steps:
  - wait_for: {{leader: stable, timeout: 5s}}
  - sleep: {seconds}s
)";
constexpr const char* kLoaded = R"(version: 1
name: loaded
seed: 1
time_limit: {limit}s
cluster: {{nodes: 5, election_timeout: {{min: 500ms, max: 1000ms}}, heartbeat_interval: 100ms}}
workload: {{clients: 16, rate: 1000}}
steps:
  - wait_for: {{leader: stable, timeout: 5s}}
  - sleep: {seconds}s
)";
constexpr const char* kLarge = R"(version: 1
name: large
seed: 1
cluster: {nodes: 101, election_timeout: {min: 500ms, max: 1000ms}, heartbeat_interval: 100ms}
steps:
  - wait_for: {leader: stable, timeout: 5s}
  - agree: {nodes: 101, times: 10}
)";

double processor_seconds() {
  timespec time{};
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

scenario::Scenario valid(const scenario::ReadResult& result) {
  if (const auto* scenario = std::get_if<scenario::Scenario>(&result)) return *scenario;
  throw std::runtime_error(std::get<scenario::Errors>(result).front().text());
}

scenario::Scenario read(const std::string& text) {
  return valid(scenario::read_scenario(text, "benchmark"));
}

std::string filled(const char* text, unsigned seconds) {
  return fmt::format(fmt::runtime(text), fmt::arg("seconds", seconds),
                     fmt::arg("limit", seconds + 60));
}

// Processor seconds.
struct Cost {
  double alone = 0;
  double judged = 0;     // with the checks
  double simulated = 0;  // virtual seconds
  double runs = 0;

  Cost& operator+=(const Cost& other) {
    alone += other.alone;
    judged += other.judged;
    simulated += other.simulated;
    runs += other.runs;
    return *this;
  }
};

enum class Messages { values, encoded };

Cost run(const scenario::Scenario& scenario, Messages messages, const std::filesystem::path& out) {
  report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
  const double began = processor_seconds();
  const engine::FinishedRun run = engine::run_scenario(scenario,
                                                       {.simulate = true,
                                                        .encoded = messages == Messages::encoded,
                                                        .out = out,
                                                        .keep = engine::Keep::always,
                                                        .run_again = {},
                                                        .commit = {}},
                                                       silent);
  const double ended = processor_seconds();
  if (run.exit_code != engine::kPass) {
    throw std::runtime_error(
        fmt::format("{} did not pass: see {}", scenario.name, run.folder.string()));
  }
  checks::judge(run.folder);
  const double verdict = processor_seconds() - ended;
  return {ended - began - verdict, ended - began, run.result.numbers.seconds, 1};
}

Cost run_all(const std::vector<scenario::Scenario>& scenarios, Messages messages,
             const std::filesystem::path& folder) {
  const std::filesystem::path out = folder / "simulations";
  Cost sum;
  for (const scenario::Scenario& scenario : scenarios) {
    sum += run(scenario, messages, out);
    std::filesystem::remove_all(out);
  }
  return sum;
}

scenario::Scenario with_kind(scenario::Scenario scenario, const char* name) {
  scenario.cluster.settings.kind = std::get<scenario::NodeKind>(scenario::find_kind(name));
  return scenario;
}

// The time behind the C interface, in percent of the time without it. The difference is smaller
// than the noise of one run, so this takes more runs than the other rows, in pairs.
void measure_c_interface(const scenario::Scenario& direct, const SimulationOptions& options,
                         Table& table) {
  const scenario::Scenario hosted = with_kind(direct, "squall-raft");
  std::vector<double> alone;
  std::vector<double> judged;
  for (unsigned i = 0; i < options.repetitions * options.repetitions; ++i) {
    const Cost without = run_all({direct}, Messages::values, options.folder);
    const Cost with = run_all({hosted}, Messages::values, options.folder);
    alone.push_back(100 * with.alone / without.alone);
    judged.push_back(100 * with.judged / without.judged);
  }
  table.row("  C interface, % of time", median_and_range(alone), median_and_range(judged));
}

// The number of one-minute seeds that half an hour is enough for.
double soak_minutes(unsigned minutes, const std::filesystem::path& folder) {
  search::SoakOptions options;
  options.seeds = minutes;
  options.limits.length = std::chrono::minutes(1);
  options.simulate = true;
  options.jobs = 2;
  options.out = folder / "simulations";
  const auto began = std::chrono::steady_clock::now();
  const int code = commands::soak(options);
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
  if (code != engine::kPass) throw std::runtime_error("a seed of the soak did not pass");
  return 1800 * minutes / took.count();
}

using Number = double (*)(double seconds, const Cost& cost);

double times_real(double seconds, const Cost& cost) {
  return cost.simulated / seconds;
}
double in_milliseconds(double seconds, const Cost&) {
  return seconds * 1000;
}
double seeds_a_minute(double seconds, const Cost& cost) {
  return 60 * cost.runs / seconds;
}

}  // namespace

void measure_simulations(const SimulationOptions& options, Table& table) {
  const auto measure = [&](const std::vector<scenario::Scenario>& scenarios,
                           Messages messages = Messages::values) {
    std::vector<Cost> costs;
    for (unsigned i = 0; i < options.repetitions; ++i)
      costs.push_back(run_all(scenarios, messages, options.folder));
    return costs;
  };
  const auto row = [&](const std::string& detail, const std::vector<Cost>& costs, Number number) {
    std::vector<double> alone;
    std::vector<double> judged;
    for (const Cost& cost : costs) {
      alone.push_back(number(cost.alone, cost));
      judged.push_back(number(cost.judged, cost));
    }
    table.row(detail, median_and_range(alone), median_and_range(judged));
  };

  table.row("simulated, one processor", "the run alone", "with its verdict");
  const scenario::Scenario idle = read(filled(kIdle, options.idle_seconds));
  const scenario::Scenario loaded = read(filled(kLoaded, options.loaded_seconds));
  row("idle, times real", measure({idle}), times_real);
  row("  encoded", measure({idle}, Messages::encoded), times_real);
  row("1000 op/s, times real", measure({loaded}), times_real);
  row("  encoded", measure({loaded}, Messages::encoded), times_real);
  measure_c_interface(loaded, options, table);
  const scenario::Scenario libraft = with_kind(idle, "libraft");
  if (scenario::why_unavailable(*libraft.cluster.settings.kind, true).empty())
    row("libraft idle, times real", measure({libraft}), times_real);
  row("101 nodes, ms", measure({read(kLarge)}), in_milliseconds);

  std::vector<scenario::Scenario> labs;
  for (const auto& path : scenario::scenario_files({(options.scenarios / "lab").string()}))
    labs.push_back(valid(scenario::read_scenario(path)));
  row("all lab scenarios, ms", measure(labs), in_milliseconds);

  std::vector<scenario::Scenario> seeds;
  for (unsigned seed = 1; seed <= options.seeds; ++seed)
    seeds.push_back(search::generate_scenario(seed));
  const std::vector<Cost> soak = measure(seeds);
  row("soak, times real", soak, times_real);
  row("soak, seeds/minute", soak, seeds_a_minute);

  std::vector<double> minutes;
  for (unsigned i = 0; i < options.repetitions; ++i)
    minutes.push_back(soak_minutes(options.minutes, options.folder));
  table.row("soak of minutes, in 30 min", "", median_and_range(minutes));
}

}  // namespace benchmark
