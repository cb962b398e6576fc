// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/commands_again.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/values.h"

namespace engine {
namespace {

// `date` replaces the start date of the options.
std::string command_with(const RunOptions& options, const std::string& choice,
                         const std::optional<std::string>& date) {
  std::string command = fmt::format("{} run {}{}", program(),
                                    cluster_flags(options.simulate, options.encoded), choice);
  if (options.time_limit)
    command += fmt::format(" --time-limit {}", scenario::duration_text(*options.time_limit));
  for (const std::string& assignment : options.overrides) {
    if (!date || !assignment.starts_with("start_date="))
      command += " --set " + shell_quoted(assignment);
  }
  if (date) command += " --set start_date=" + *date;
  return command;
}

// "lab/rejoin" for a shipped scenario, whose whole path would fill a line.
std::string shortest_word_for(const std::filesystem::path& file) {
  if (file.empty()) return {};
  const std::string name = file.parent_path().filename() / file.stem();
  return shell_quoted_path(scenario::or_shipped(name) == file.string() ? name : file.string());
}

// Failures with different seeds need the flags that have led to all of them.
std::string seed_flags(const RunOptions& options, const std::set<std::uint64_t>& seeds) {
  if (seeds.size() == 1) return fmt::format(" --seed {}", *seeds.begin());
  std::string flags = options.seed ? fmt::format(" --seed {}", *options.seed) : "";
  if (options.repeat > 1) flags += fmt::format(" --repeat {}", options.repeat);
  return options.until_fail ? flags + " --until-fail" : flags;
}

}  // namespace

std::string command_for(const RunOptions& options, const ScenarioFile& file, std::uint64_t seed) {
  RunOptions of_variant = options;
  of_variant.overrides = file.variant.overrides;
  const std::string path = file.path.empty() ? "" : shell_quoted_path(file.path) + ' ';
  return command_with(of_variant, fmt::format("{}--seed {}", path, seed),
                      options.simulate ? date_for_now(file.scenario) : std::nullopt);
}

std::string command_for_failures(const RunOptions& options, const RunRecords& runs) {
  std::set<std::string> words;
  std::set<std::uint64_t> seeds;
  for (const RunRecord& run : runs) {
    if (!run.is_new_failure()) continue;
    words.insert(shortest_word_for(run.path));
    seeds.insert(run.seed);
  }
  if (words.empty()) return {};
  std::string choice = fmt::format("{}{}", fmt::join(words, " "), seed_flags(options, seeds));
  if (options.jobs > 1 && words.size() > 1) choice += fmt::format(" --jobs {}", options.jobs);
  return command_with(options, choice, std::nullopt);
}

}  // namespace engine
