// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/packages.h"

#include <vector>

#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/kinds/packages.h"

namespace commands {
namespace {

std::string path_of_operand(std::string_view command, const std::string& word) {
  const std::string grammar = "soak/" + word;
  const bool names_shipped_grammar = command == "soak" && scenario::or_shipped(grammar) != grammar;
  return scenario::or_shipped(names_shipped_grammar ? grammar : word);
}

}  // namespace

std::set<std::string> packages_for(std::string_view command,
                                   std::span<const std::string_view> arguments) {
  constexpr std::string_view kKindWithValue = "--kind=";
  std::vector<std::string> kinds;
  std::vector<std::string> paths;
  std::string_view previous;
  for (const std::string_view word : arguments) {
    if (word.starts_with(kKindWithValue)) {
      kinds.emplace_back(word.substr(kKindWithValue.size()));
    } else if (previous == "--kind" || command == "kinds") {
      kinds.emplace_back(word);
    } else if (!word.starts_with('-') && previous != "--out") {
      paths.push_back(path_of_operand(command, std::string(word)));
    }
    previous = word;
  }

  std::set<std::string> packages;
  for (const std::string& kind : kinds)
    packages.merge(scenario::packages_of_kind(kind));
  if (!kinds.empty()) return packages;  // they replace the kinds of the scenarios
  for (const std::filesystem::path& file : scenario::yaml_files(paths))
    packages.merge(scenario::packages_of_scenario(file));
  return packages;
}

}  // namespace commands
