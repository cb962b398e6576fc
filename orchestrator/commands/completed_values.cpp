// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/completed_values.h"

#include <filesystem>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/commands/explain.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/search/grammar/named_faults.h"

namespace commands {

ValueLists completed_values() {
  ValueLists lists;
  lists["kinds"].insert_range(scenario::shipped_kinds());
  lists["checks"].insert_range(checks::check_names());
  for (const search::Motif& motif : search::plain_faults().motifs)
    lists["faults"].insert(motif.name);
  // The titles of some sections are phrases, which the shell would split.
  for (const std::string& word : explained_words())
    if (!word.empty() && !word.contains(' ')) lists["words"].insert(word);
  const std::filesystem::path folder = scenario::shipped_scenarios();
  std::set<std::string>& names = lists["scenarios"];
  std::set<std::string>& tags = lists["tags"];
  if (folder.empty()) return lists;
  for (const std::filesystem::path& file : scenario::scenario_files({folder})) {
    const scenario::ReadResult read = scenario::read_for_listing(file);
    if (const auto* one = std::get_if<scenario::Scenario>(&read)) tags.insert_range(one->tags);
    for (auto name = file.lexically_relative(folder).replace_extension(); !name.empty();
         name = name.parent_path())
      names.insert(name);
  }
  return lists;
}

std::string list_of(const CommandHelp& command, const OptionHelp& option) {
  static const std::map<std::string, std::string> kLists{
      {"--kind", "kinds"},    {"--upgrade-from", "kinds"}, {"KIND", "kinds"},
      {"--faults", "faults"}, {"--without", "faults"},     {"--checks", "checks"},
      {"--tag", "tags"},      {"WORD", "words"},           {"SCENARIO", "scenarios"}};
  const std::string& name = option.names.back();
  if (command.name == "ls" && name == "DIR") return "scenarios";
  return kLists.contains(name) ? kLists.at(name) : "";
}

}  // namespace commands
