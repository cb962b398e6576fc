// SPDX-License-Identifier: Apache-2.0
// Many runs of `squall run`, each in a worker process with a folder and sockets of its own.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/engine/suite/suite_report.h"
#include "orchestrator/engine/suite/variants.h"
#include "proxy/wire/result.h"

namespace engine {

struct RunOptions {
  std::vector<std::string> paths;  // files, or folders with .yaml files at any depth
  std::string filter;              // run only scenarios with a word in path or name that begins so
  std::vector<std::string> tags;   // run only scenarios with one of these tags; empty: all
  bool simulate = false;
  bool encoded = false;                          // simulated nodes serialize their messages
  std::optional<std::uint64_t> seed;             // replaces the scenarios' own
  unsigned repeat = 1;                           // rounds; each uses the next seed
  bool until_fail = false;                       // repeat until a run does not pass
  std::optional<scenario::Duration> time_limit;  // replaces the scenarios' own
  std::optional<scenario::Scenario::LogNetwork> log_network;  // replaces the scenarios' own
  unsigned jobs = 1;                                          // runs at the same time
  bool quiet = false;                                         // print nothing about runs that pass
  std::filesystem::path junit;  // the file for a JUnit report; empty: none
  bool annotate = false;        // print annotations for GitHub Actions
  std::filesystem::path out = "runs";
  Keep keep = Keep::always;
  std::string commit = "unknown";  // the commit that squall was built from
  bool no_color = false;
  bool json = false;
  std::vector<std::string> overrides{};  // of --set
  KnownFailures known{};
  std::filesystem::path markdown{};  // the file for the summary; empty: none
  bool is_brief = false;             // a run gets one character, and the first failure a few lines
  bool fail_fast = false;            // start no run after a failure
  std::shared_ptr<KindSurveys> surveys = std::make_shared<KindSurveys>();
};

// The runs are numbered from 0.
struct Suite {
  // Path, scenario, seed and command of a run; nullopt after the last one so far.
  std::function<std::optional<RunRecord>(std::uint64_t task)> plan;
  // Performs a run and prints its report.
  std::function<RunRecord(std::uint64_t task, RunProgress* progress)> perform;
  // Gets each finished run, and returns the number of runs that it adds. They cost as much each.
  std::function<std::size_t(std::uint64_t task, const RunRecord& run)> follow_up;
  std::function<double(std::uint64_t task)> cost;  // expected
  std::size_t skipped = 0;                         // scenarios that get no run
  std::uint64_t total = 0;  // of the planned runs; 0: they go on until one does not pass
  double total_cost = 0;
};

struct SuiteResult {
  RunRecords runs;
  int exit_code = kPass;
};

// Prints a line for each run as it ends, then the report of the first failure and the summary.
SuiteResult run_suite(const Suite& suite, const RunOptions& options,
                      const report::ConsoleStyle& style);

// Performs the first run in a process of its own, which prints as usual. If that process dies, the
// run is a harness error.
RunRecord run_in_worker(const Suite& suite, const report::ConsoleStyle& style);

// Reads the files of `squall run`, and chooses the scenarios that its options ask for.
struct ScenarioFile {
  std::string path;
  scenario::Scenario scenario;
  Variant variant{};
  std::size_t variant_number = 0;
};

// The variants of a scenario count once.
std::size_t scenarios_among(const std::vector<ScenarioFile>& files);

// Whether --kind or --set replaces the scenarios' own kind.
bool has_other_kind(const RunOptions& options);

// Reads all files and returns the scenarios that were chosen. The error has a line for each
// mistake in any of the files.
squall::Result<std::vector<ScenarioFile>> read_scenarios(const RunOptions& options,
                                                         std::vector<SkippedScenario>& skipped);

// Prints each run, and then the caveats of the kinds that failed. Precondition: there is a file.
SuiteResult run_rounds(const std::vector<ScenarioFile>& files, std::size_t skipped,
                       const RunOptions& options, const report::ConsoleStyle& style,
                       report::ConsoleLog& console);

}  // namespace engine
