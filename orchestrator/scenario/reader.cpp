// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/reader.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/scenario/combinations.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/kinds/guide_variants.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/project_paths.h"
#include "orchestrator/scenario/time_scale.h"

namespace scenario {
namespace {

void sort_and_limit(Errors& errors) {
  std::sort(errors.begin(), errors.end());
  // A file that is included twice has its errors twice.
  std::set<std::string> seen;
  std::erase_if(errors, [&seen](const Error& error) { return !seen.insert(error.text()).second; });
  if (errors.size() <= kMaxErrors) return;
  errors[kMaxErrors - 1].message =
      fmt::format("this and {} more errors are not shown", errors.size() - kMaxErrors);
  errors.resize(kMaxErrors);
}

// If `variant` is no valid scenario, the file stays as it is.
void replace_by(YamlNode variant, YamlNode& file, Scenario& scenario, Reading& first) {
  Reading reading{.file = first.file};
  Scenario other;
  scenario_value(other).read(variant, reading);
  if (!reading.errors.empty()) return;
  file = std::move(variant);
  scenario = std::move(other);
  first.needs = std::move(reading.needs);
}

// A scenario that names a node beyond that size keeps its own, and is then refused for it.
void resize_for_kind(YamlNode& file, Scenario& scenario, Reading& reading) {
  std::optional<unsigned> size = other_size_for(file, scenario);
  if (!size && !needs_twins(scenario)) return;
  YamlNode resized = file;
  if (!size) {
    add_twins(resized);
    size = 5;
  }
  const auto cluster = std::ranges::find(resized.children, "cluster", &YamlNode::key);
  std::erase_if(cluster->children, [](const YamlNode& entry) { return entry.key == "nodes"; });
  cluster->children.push_back(
      {.kind = YamlNode::Kind::scalar, .text = std::to_string(*size), .key = "nodes"});
  replace_by(std::move(resized), file, scenario, reading);
}

// A built-in scenario is written for any kind, and so is one that asks for the time scale.
bool is_written_for_any_kind(std::string_view file, const Scenario& scenario) {
  return std::ranges::contains(scenario.needs, "time_scale") || is_shipped(file) ||
         is_copy_of_shipped(file);
}

// The paths of the times and rates that the file has, as opposed to their defaults.
std::vector<std::string> written_paths(const YamlNode& root, std::string_view file) {
  const auto read_with = [&](unsigned factor) {
    Reading reading{.file = std::string(file), .time_scale = factor};
    Scenario one;
    scenario_value(one).read(root, reading);
    fit_to_kinds(root, one, reading);
    return one;
  };
  return paths_of_differences(read_with(1), read_with(2));
}

// The times and rates that the user has chosen: all in a file of their own, and those of --set.
std::vector<std::string> stated_paths(const YamlNode& root, const Scenario& scenario,
                                      std::string_view file, const Overrides& overrides) {
  const auto is_unscaled = [](const NodeKind* kind) {
    return kind->time_scale.value_or(has(*kind, can::kElectionTimeout) ? 1 : 0) == 1;
  };
  if (std::ranges::all_of(kinds_of(scenario), is_unscaled)) return {};
  std::vector<std::string> paths;
  if (!is_written_for_any_kind(file, scenario)) paths = written_paths(root, file);
  for (const std::string& one : overrides)
    paths.push_back(one.substr(0, one.find('=')));
  return paths;
}

bool sets_timeout(const std::string& override) {
  return override.starts_with("cluster.election_timeout");
}

// A built-in scenario with slow timers has the timeouts that its author wanted.
bool has_timeouts_to_lengthen(const Scenario& scenario, std::string_view file,
                              const Overrides& overrides) {
  return least_timeout(scenario.cluster) > WaitForStep{}.timeout &&
         (std::ranges::any_of(overrides, sets_timeout) || !is_shipped(file));
}

// Whoever states an election timeout that the kinds take has chosen their time scale.
bool has_given_timers(const YamlNode& root, const Scenario& scenario, std::string_view file,
                      const Overrides& overrides) {
  const YamlNode* cluster = root.find("cluster");
  const bool is_in_own_file = cluster != nullptr && cluster->find("election_timeout") != nullptr &&
                              kinds_of(scenario) != std::vector{&default_kind()} &&
                              !is_written_for_any_kind(file, scenario);
  return (is_in_own_file || std::ranges::any_of(overrides, sets_timeout)) &&
         offers(scenario, can::kElectionTimeout);
}

enum class Purpose : std::uint8_t {
  run,
  run_generated,  // its times are for any kind, even though it names one
  list            // its kind may lack what it needs
};

ReadResult read(Document document, std::string_view file, const Overrides& overrides = {},
                Purpose purpose = Purpose::run, const std::vector<std::string>& stated = {}) {
  if (const YamlNode* grammar = document.root.find("grammar")) {
    return Errors{{std::string(file), grammar->key_at,
                   "this file is a grammar of random scenarios: run it with 'squall soak'"}};
  }
  if (const YamlNode* speaks = document.root.find("speaks")) {
    return Errors{{std::string(file), speaks->key_at,
                   "this file is a kind and no scenario: name it after --kind"}};
  }
  Reading reading{.file = std::string(file), .errors = std::move(document.errors)};
  Expansion whole{.sources = {reading.file}};
  if (document.complete) {
    whole = expand(std::move(document.root), reading.file, overrides);
    fill_project(whole.root, reading.file);
    document = {std::move(whole.root), /*complete=*/whole.errors.empty()};
    reading.errors.insert(reading.errors.end(), whole.errors.begin(), whole.errors.end());
  }
  Scenario scenario;
  // After a syntax error the rest of the file is unknown, and keys would wrongly be reported as
  // missing.
  if (document.complete) scenario_value(scenario).read(document.root, reading);
  const bool is_size_given = std::ranges::any_of(
      overrides, [](const std::string& one) { return one.starts_with("cluster.nodes="); });
  if (reading.errors.empty() && !is_size_given) resize_for_kind(document.root, scenario, reading);
  if (reading.errors.empty() && needs_plain_writes(scenario)) {
    YamlNode variant = document.root;
    use_plain_writes(variant);
    replace_by(std::move(variant), document.root, scenario, reading);
  }
  if (reading.errors.empty() && times_a_server(scenario)) {
    YamlNode variant = document.root;
    make_premises(variant);
    replace_by(std::move(variant), document.root, scenario, reading);
  }
  if (reading.errors.empty() && purpose != Purpose::list)
    fit_to_kinds(document.root, scenario, reading);
  if (reading.errors.empty() && purpose != Purpose::list &&
      has_timeouts_to_lengthen(scenario, file, overrides))
    scenario = following_timers(std::move(scenario), written_paths(document.root, file));
  if (!scenario.scaled_by) scenario.stated = stated;
  if (reading.errors.empty() && purpose == Purpose::run && !scenario.scaled_by) {
    if (has_given_timers(document.root, scenario, file, overrides)) {
      scenario.scaled_by = 1;
    } else {
      scenario.stated = stated_paths(document.root, scenario, file, overrides);
    }
  }
  if (reading.errors.empty()) return fitted_to_stated_time_scale(std::move(scenario));
  for (Error& error : reading.errors) {
    if (error.at.source != 0) error.file = whole.sources[static_cast<std::size_t>(error.at.source)];
  }
  sort_and_limit(reading.errors);
  return std::move(reading.errors);
}

ReadResult read_file(const std::filesystem::path& path, const Overrides& overrides,
                     Purpose of_combination) {
  if (path.empty())
    return read(parse_yaml("{version: 1, name: tests}", "--test"), "--test", overrides);
  if (const auto file = file_with_parts_of(path)) {
    Document document = parse_yaml_file(*file);
    if (!document.errors.empty()) return document.errors;
    if (document.root.find("parts") != nullptr) {
      auto chosen = combination(std::move(document.root), *file, path.stem());
      if (const auto* errors = std::get_if<Errors>(&chosen)) return *errors;
      return read({std::get<YamlNode>(std::move(chosen)), true}, file->string(), overrides,
                  of_combination);
    }
  }
  Document document = parse_yaml_file(path.string());
  const YamlNode* parts = document.root.find("parts");
  if (parts == nullptr) return read(std::move(document), path.string(), overrides);
  if (!document.errors.empty()) return document.errors;
  const auto names = combination_names(document.root, path);
  if (const auto* errors = std::get_if<Errors>(&names)) return *errors;
  return Errors{{path, parts->key_at,
                 "this file has several combinations: name one, such as " +
                     path_of_combination(path, std::get<0>(names).front()).string()}};
}

}  // namespace

ReadResult read_scenario(const std::filesystem::path& path, const Overrides& overrides) {
  return read_file(path, overrides, Purpose::run);
}

ReadResult read_for_listing(const std::filesystem::path& path) {
  return read_file(path, {}, Purpose::list);
}

ReadResult read_scenario(std::string_view text, std::string_view name) {
  return read(parse_yaml(text, name), name);
}

ReadResult read_without_kind(std::string_view text, std::string_view name) {
  return read(parse_yaml(text, name), name, {}, Purpose::list);
}

ReadResult read_scenario_tree(const YamlNode& root, std::string_view name,
                              const std::vector<std::string>& stated) {
  return read(Document{.root = root, .complete = true}, name, {}, Purpose::run_generated, stated);
}

}  // namespace scenario
