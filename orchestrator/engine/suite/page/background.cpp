// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/page/background.h"

#include <algorithm>
#include <cctype>
#include <set>

#include <fmt/format.h>

#include "orchestrator/scenario/combinations.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/yaml_tree.h"

namespace engine::suite_page {
namespace {

namespace fs = std::filesystem;

KeptRun kept_run(const fs::path& folder, const fs::path& out) {
  std::error_code none;
  std::string url = "./";
  for (const char c : fs::proximate(folder, out, none).string()) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_plain = std::isalnum(byte) != 0 || std::string_view("/._-").contains(c);
    url += is_plain ? std::string(1, c) : fmt::format("%{:02X}", byte);
  }
  return {url + '/', fs::exists(folder / "report.html", none)};
}

std::vector<CombinedFile::Dimension> dimensions_in(const std::string& file) {
  const scenario::Document document = scenario::parse_yaml_file(file);
  const scenario::YamlNode* parts = document.root.find("parts");
  if (parts == nullptr) return {};
  std::vector<CombinedFile::Dimension> dimensions;
  for (const scenario::YamlNode& dimension : parts->children) {
    dimensions.push_back({dimension.key});
    for (const scenario::YamlNode& part : dimension.children)
      dimensions.back().parts.push_back(part.key);
  }
  return dimensions;
}

// The file may have been edited during the runs, and then no longer has the parts.
void add_combination(std::size_t number, const std::string& name, CombinedFile& file) {
  const std::vector<std::string> words = scenario::parts_in_name(name);
  if (words.size() != file.dimensions.size()) return;
  CombinedFile::Combination combination{number};
  for (const auto& [dimension, parts] : file.dimensions) {
    const auto part = std::ranges::find(parts, words[combination.parts.size()]);
    if (part == parts.end()) return;
    combination.parts.push_back(static_cast<std::size_t>(part - parts.begin()));
  }
  file.combinations.push_back(std::move(combination));
}

std::vector<CombinedFile> combined_among(const std::vector<SuiteSummary::Case>& cases) {
  std::vector<CombinedFile> files;
  for (std::size_t number = 0; number < cases.size(); ++number) {
    const fs::path path = cases[number].path;
    const auto with_parts = scenario::file_with_parts_of(path);
    if (!with_parts) continue;
    auto file = std::ranges::find(files, with_parts->string(), &CombinedFile::path);
    if (file == files.end()) file = files.insert(file, {*with_parts, dimensions_in(*with_parts)});
    add_combination(number, path.stem(), *file);
  }
  std::erase_if(files, [](const CombinedFile& file) { return file.combinations.size() < 2; });
  return files;
}

}  // namespace

Background background_of(const SuiteSummary& summary, const std::vector<ScenarioFile>& files,
                         const RunOptions& options) {
  Background background{.combined = combined_among(summary.cases)};
  const auto add_run = [&](const std::string& folder) {
    if (std::error_code none; fs::is_directory(folder, none))
      background.kept[folder] = kept_run(folder, options.out);
  };
  for (const SuiteSummary::Case& one : summary.cases)
    add_run(one.folder);
  for (const FailureCause& cause : summary.causes)
    add_run(cause.example.folder);
  std::set<const WireSurvey*> seen;
  for (const ScenarioFile& file : files) {
    background.descriptions[file.path] = file.scenario.description;
    for (const scenario::NodeKind* kind : scenario::kinds_of(file.scenario)) {
      const bool is_surveyed = kind->server().has_client || kind->server().spec.wire.uses_rpc();
      const WireSurvey* survey = is_surveyed ? options.surveys->find(*kind) : nullptr;
      if (survey != nullptr && seen.insert(survey).second)
        background.servers.push_back({kind->name, *survey});
    }
  }
  return background;
}

}  // namespace engine::suite_page
