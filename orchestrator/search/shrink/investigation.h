// SPDX-License-Identifier: Apache-2.0
// Investigates a failure, for `squall shrink` and `squall soak`. It measures how often the failure
// recurs, writes the smallest failing scenario to shrunk.yaml, finds the moment of no return, and
// repeats the failure on real processes. docs/shrinking.md has an example.
#pragma once

#include <filesystem>
#include <optional>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/search/campaign/campaign.h"

namespace commands {

// The runs that measure how often a scenario fails.
constexpr unsigned kSimulatedSample = 20;
constexpr unsigned kRealSample = 3;

// The options that `soak`, `shrink` and `confirm` share.
struct SearchOptions {
  bool simulate = false;
  bool encoded = false;  // simulated nodes serialize their messages
  std::optional<unsigned> jobs;
  std::optional<scenario::Duration> shrink_for;  // then the best scenario so far is the result
  unsigned confirm = 3;                          // runs of the shrunk scenario on processes
  std::filesystem::path out = "runs";
  Keep keep = Keep::failed;
  std::string commit = "unknown";  // the commit that squall was built from
  bool no_color = false;
  bool json = false;
};

ScenarioRunOptions run_options(const SearchOptions& options, std::string run_again);
// The command that runs this file with this seed.
std::string run_command(const SearchOptions& options, const std::filesystem::path& file,
                        std::uint64_t seed);
// Prints the errors of an invalid file, or else what its kinds will execute.
std::optional<scenario::Scenario> read_or_explain(const std::filesystem::path& file,
                                                  report::ConsoleLog& console);

// Writes its files into the folder of `failure`, a run of this scenario. Returns the signal that
// interrupted it, or 0.
int investigate(const scenario::Scenario& scenario, const search::Trial& failure,
                const SearchOptions& options, report::ConsoleLog& console);

}  // namespace commands
