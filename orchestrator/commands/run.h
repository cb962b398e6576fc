// SPDX-License-Identifier: Apache-2.0
// `squall run`: reads scenarios and runs them. suite.h performs many runs.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/commands/run_scenario.h"

namespace commands {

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
};

// Returns the exit code of the worst run.
int run(const RunOptions& options);

}  // namespace commands
