// SPDX-License-Identifier: Apache-2.0
// `squall shrink`, which `squall soak` also calls for a failure. It measures how often the failure
// recurs, writes the smallest failing scenario to shrunk.yaml, finds the moment of no return, and
// repeats the failure on real processes. docs/shrinking.md has an example.
#pragma once

#include <filesystem>
#include <optional>

#include "orchestrator/commands/run_scenario.h"
#include "orchestrator/search/campaign.h"

namespace commands {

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
// Prints the errors of an invalid file.
std::optional<scenario::Scenario> read_or_explain(const std::filesystem::path& file,
                                                  report::ConsoleLog& console);

// Writes its files into the folder of `failure`, a run of this scenario. Returns the signal that
// interrupted it, or 0.
int investigate(const scenario::Scenario& scenario, const search::Trial& failure,
                const SearchOptions& options, report::ConsoleLog& console);

struct ShrinkOptions : SearchOptions {
  std::filesystem::path path = "runs/latest";  // a run's folder, or a scenario
};

// Returns the exit code: that of a failure, or of an unknown verdict if no run fails.
int shrink(ShrinkOptions options);

}  // namespace commands
