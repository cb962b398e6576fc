// SPDX-License-Identifier: Apache-2.0
// The options and the input that `soak`, `sweep`, `shrink` and `confirm` have in common.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/expand.h"

namespace search {

// The runs that measure how often a scenario fails.
unsigned sample_size(const scenario::Scenario& scenario, bool simulate);

struct SearchOptions {
  bool simulate = false;
  bool encoded = false;  // simulated nodes serialize their messages
  std::optional<unsigned> jobs;
  std::optional<scenario::Duration> shrink_for;  // then the best scenario so far is the result
  unsigned confirm = 3;                          // runs of the shrunk scenario on processes
  std::filesystem::path out = "runs";
  engine::Keep keep = engine::Keep::failed;
  std::string commit = "unknown";  // the commit that squall was built from
  bool no_color = false;
  bool json = false;
  scenario::Overrides overrides{};  // of --set
  std::shared_ptr<engine::KindSurveys> surveys = std::make_shared<engine::KindSurveys>();
};

engine::ScenarioRunOptions run_options(const SearchOptions& options, std::string run_again);
// The command that runs this file with this seed.
std::string run_command(const SearchOptions& options, const std::filesystem::path& file,
                        std::uint64_t seed);
// Prints the errors of an invalid file, or else what its kinds will execute.
std::optional<scenario::Scenario> read_or_explain(const std::filesystem::path& file,
                                                  report::ConsoleLog& console,
                                                  const scenario::Overrides& overrides = {});

}  // namespace search
