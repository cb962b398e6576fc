// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cctype>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/suite/suite.h"
#include "orchestrator/engine/suite/summary.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/values.h"
#include "orchestrator/survey/surveyed_kind.h"
#include "orchestrator/text/printable.h"

namespace engine {
namespace {

namespace fs = std::filesystem;

// Whether a word of the text begins with `start`: "lab" begins a word of "scenarios/lab/basic", but
// not of "availability".
bool has_word(std::string_view text, std::string_view start) {
  const auto in_word = [](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return byte >= 0x80 || std::isalnum(byte) != 0;  // a letter such as 'é' has bytes above 0x80
  };
  for (std::size_t at = text.find(start); at != text.npos; at = text.find(start, at + 1)) {
    if (at == 0 || !in_word(text[at - 1])) return true;
  }
  return false;
}

bool is_wanted(const scenario::Scenario& scenario, const std::string& path,
               const RunOptions& options) {
  const bool has_tag =
      options.tags.empty() ||
      std::ranges::find_first_of(scenario.tags, options.tags) != scenario.tags.end();
  return has_tag && (has_word(path, options.filter) || has_word(scenario.name, options.filter));
}

// Whether the user has named the file or its folder.
bool is_named_by_user(const fs::path& path, const RunOptions& options) {
  return std::ranges::any_of(options.paths, [&path](const fs::path& given) {
    std::error_code ignored;
    return fs::equivalent(given, path, ignored) ||
           fs::equivalent(given, path.parent_path(), ignored);
  });
}

// The scenarios in servers/NAME/ rely on that server's limits, ports and options. So a run of the
// whole suite on another kind leaves them out.
bool is_for_replaced_server(const scenario::Scenario& scenario, const fs::path& path,
                            const RunOptions& options) {
  const fs::path folder = path.parent_path();
  const bool is_for_one_server = folder.parent_path().filename() == "servers" &&
                                 std::ranges::contains(scenario.tags, folder.filename().string());
  const auto is_chosen_tag = [&](const std::string& tag) {
    return tag == "known_bug" || tag == folder.filename();
  };
  return is_for_one_server && has_other_kind(options) && !is_named_by_user(path, options) &&
         !is_named_by_user(folder, options) && std::ranges::none_of(options.tags, is_chosen_tag);
}

// For one of many scenarios. Empty if it runs.
std::string why_skipped(const scenario::Scenario& scenario, const fs::path& path,
                        const RunOptions& options) {
  if (std::ranges::contains(scenario.tags, "known_bug") &&
      !std::ranges::contains(options.tags, "known_bug") && !is_named_by_user(path, options)) {
    return "it is meant to fail on a known bug; name the file or its folder to run it";
  }
  // The user's own scenarios must run: skipping one would pass what was not tested.
  if (!scenario::is_shipped(path)) return {};
  const scenario::NodeKind& kind = scenario::kind_of(scenario.cluster.settings);
  // A kind that the user asks for must be there.
  if (kind.speaks.is_installed && !has_other_kind(options)) {
    if (std::string why = why_not_here(scenario, options.simulate); !why.empty()) return why;
    if (const auto packages = missing_server_packages(kind); !packages.empty())
      return fmt::format("the kind {} is not installed: install {}", kind.name,
                         fmt::join(packages, " "));
    const std::string tool = missing_tool(scenario);
    return tool.empty()
               ? ""
               : fmt::format("it needs the program {}, which is not installed, or not in PATH",
                             tool);
  }
  if (!options.simulate && has_clock_fault(scenario)) {
    if (std::string why = why_no_clock_faults(kind); !why.empty()) return why;
  }
  return scenario::disk_needs_of(scenario).changes ? why_no_disk_faults(kind, options.simulate)
                                                   : "";
}

// A remedy for one error would mislead if another has none.
std::string main_reason(const scenario::Errors& errors) {
  const auto final =
      std::ranges::find_if(errors, [](const auto& one) { return one.advice.lines.empty(); });
  return (final != errors.end() ? *final : errors.front()).message;
}

// Empty if one of the errors has no remedy.
std::string keys_against(const scenario::Errors& errors) {
  std::set<std::string> keys;
  for (const scenario::Error& error : errors)
    keys.insert(error.advice.text());
  return keys.contains("") ? "" : fmt::format("{}", fmt::join(keys, ", "));
}

// Combinations and variants share most of their text, and so its mistakes.
void add_once(std::string& errors, const scenario::Errors& found) {
  for (const scenario::Error& error : found) {
    const std::string line = report::printable(error.text()) + '\n';
    if (!errors.contains(line)) errors += line;
  }
}

// Adds the mistakes to `errors`.
std::vector<ScenarioFile> read_variant(const std::vector<fs::path>& paths, const Variant& variant,
                                       const RunOptions& options,
                                       std::vector<SkippedScenario>& skipped, std::string& errors) {
  std::vector<ScenarioFile> files;
  scenario::Errors of_unsuited;  // a mistake in --set suits no scenario
  bool suits_one = false;
  for (const fs::path& path : paths) {
    scenario::ReadResult read = scenario::read_scenario(path, variant.overrides);
    if (const auto* found = std::get_if<scenario::Errors>(&read)) {
      // --kind and --set on many files run those that apply. A user's own file must suit --set.
      const bool is_about_kinds = scenario::is_about_kinds(*found);
      suits_one = suits_one || is_about_kinds;
      const scenario::ReadResult plain = paths.size() > 1 ? scenario::read_for_listing(path) : read;
      const auto* valid = std::get_if<scenario::Scenario>(&plain);
      if (valid != nullptr && !is_about_kinds) of_unsuited.append_range(*found);
      if (valid != nullptr && !is_wanted(*valid, path.string(), options)) continue;
      if (valid != nullptr && (is_about_kinds || scenario::is_shipped(path))) {
        skipped.push_back({path.string(), valid->name, main_reason(*found), topic_of(valid->tags),
                           is_about_kinds ? keys_against(*found) : "options that suit them",
                           variant.varied});
      } else {
        add_once(errors, *found);
      }
      continue;
    }
    suits_one = true;
    auto& scenario = std::get<scenario::Scenario>(read);
    const std::string name = path.string();
    if (!is_wanted(scenario, name, options)) continue;
    const auto skip = [&](const std::string& why, const char* remedy) {
      skipped.push_back(
          {name, scenario.name, why, topic_of(scenario.tags), remedy, variant.varied});
    };
    if (is_for_replaced_server(scenario, path, options)) {
      skip("it is written for one server; name the file or its folder to run it", "");
      continue;
    }
    if (const std::string why = paths.size() > 1 ? why_skipped(scenario, path, options) : "";
        !why.empty()) {
      const bool is_known_bug = std::ranges::contains(scenario.tags, "known_bug");
      skip(why, is_known_bug ? "`--tag known_bug`" : "a program or a feature on this machine");
      continue;
    }
    if (const std::string why = options.simulate ? why_only_on_processes(scenario) : "";
        !why.empty())
      errors += report::printable(fmt::format("{}: {}", name, why)) + '\n';
    if (options.log_network) scenario.log_network = *options.log_network;
    if (options.time_limit) scenario.time_limit = *options.time_limit;
    if (const auto sleep = scenario::total_sleep(scenario.steps); sleep >= scenario.time_limit) {
      errors += report::printable(fmt::format(
                    "{}: the steps sleep for {} in all, longer than --time-limit {}", name,
                    scenario::duration_text(sleep), scenario::duration_text(scenario.time_limit))) +
                "\n";
    }
    files.push_back({name, std::move(scenario), variant});
  }
  if (!suits_one) add_once(errors, of_unsuited);
  return files;
}

// A comparison shows an election timeout as the kind runs with it. Returns an error if two variants
// are then the same.
squall::Result<void> name_real_timeouts(std::vector<ScenarioFile>& files) {
  std::map<std::pair<std::string, std::vector<std::string>>, std::vector<std::string>> given_as;
  for (ScenarioFile& file : files) {
    const scenario::NodeKind& kind = scenario::kind_of(file.scenario.cluster.settings);
    const raft::Duration given = file.scenario.cluster.settings.raft.election_timeout_min;
    const raft::Duration real = scenario::real_election_timeout(kind, given);
    const std::vector<std::string> typed = file.variant.varied;
    for (std::string& varied : file.variant.varied) {
      const bool is_changed =
          real != given || (scenario::takes_only_min_timeout(kind) && varied.contains("max"));
      if (varied.starts_with("cluster.election_timeout") &&
          has(kind, scenario::can::kElectionTimeout) && is_changed)
        varied = "cluster.election_timeout=" + scenario::duration_text(real);
    }
    const auto [first, is_new] = given_as.try_emplace({file.path, file.variant.varied}, typed);
    if (is_new || first->second == typed) continue;
    return squall::Error{
        report::printable(fmt::format("the kind {} runs with an election timeout from {} for both "
                                      "{} and {}, so there is nothing to compare",
                                      kind.name, scenario::duration_text(real),
                                      fmt::join(first->second, " "), fmt::join(typed, " "))) +
        '\n'};
  }
  return {};
}

// They test squall's own Raft, the labs' interface, or one particular server. So they are no part
// of a server's suite, and no gap in it. Membership scenarios are listed if the kind has members.
void forget_foreign_scenarios(std::vector<SkippedScenario>& skipped, const scenario::NodeKind& kind,
                              const RunOptions& options) {
  std::erase_if(skipped, [&](const SkippedScenario& one) {
    const bool is_named = std::ranges::contains(options.paths, one.path);
    const bool is_expected = fs::path(one.path).parent_path().filename() == "membership" &&
                             has(kind, scenario::can::kMembers);
    return one.keys.empty() && !is_named && !is_expected && scenario::is_shipped(one.path);
  });
}

}  // namespace

bool has_other_kind(const RunOptions& options) {
  return std::ranges::any_of(
      options.overrides, [](const std::string& one) { return one.starts_with("cluster.kind="); });
}

std::size_t scenarios_among(const std::vector<ScenarioFile>& files) {
  std::set<std::string_view> paths;
  for (const ScenarioFile& file : files)
    paths.insert(file.path);
  return paths.size();
}

squall::Result<std::vector<ScenarioFile>> read_scenarios(const RunOptions& options,
                                                         std::vector<SkippedScenario>& skipped) {
  const squall::Result<std::vector<Variant>> variants = variants_of(options.overrides);
  if (!variants) return squall::Error{variants.error()};
  const std::vector<fs::path> paths =
      options.paths.empty() ? std::vector<fs::path>(1) : scenario::scenario_files(options.paths);
  std::vector<ScenarioFile> files;
  std::string errors;
  for (std::size_t number = 0; number < variants->size(); ++number) {
    for (ScenarioFile& file : read_variant(paths, variants->at(number), options, skipped, errors)) {
      file.variant_number = number;
      files.push_back(std::move(file));
    }
  }
  if (!errors.empty()) return squall::Error{std::move(errors)};
  if (has_other_kind(options) && !files.empty()) {
    const scenario::NodeKind& kind = scenario::kind_of(files.front().scenario.cluster.settings);
    if (kind.speaks.is_binary()) forget_foreign_scenarios(skipped, kind, options);
  }
  if (const auto named = name_real_timeouts(files); !named) return squall::Error{named.error()};
  for (const ScenarioFile& file : files) {
    prepare_kinds(file.scenario);
    compare_with_kept_run(file.path, file.scenario, options.simulate, options.commit,
                          files.size() == 1 ? Replayed::alone : Replayed::among_others);
    if (const auto surveyed = options.surveys->complete(file.scenario, options.simulate); !surveyed)
      return squall::Error{report::indented(surveyed.error(), 0)};
    options.surveys->will_run(file.scenario);
  }
  return files;
}

}  // namespace engine
