// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/refusals.h"

#include <algorithm>

#include "orchestrator/search/grammar/motif_loop.h"

namespace search {

bool drop_refused(Tree& root) {
  Tree numbered = root;  // errors name positions, and drawn values share those of their templates
  int line = 0;
  walk(numbered, [&](Tree& tree) { tree.at = tree.key_at = {++line, 1}; });
  const scenario::ReadResult read = scenario::read_scenario_tree(numbered, "");
  const auto* errors = std::get_if<scenario::Errors>(&read);
  if (!errors) return false;
  const auto is_refused = [&](const Tree& tree) {
    return std::any_of(errors->begin(), errors->end(),
                       [&](const scenario::Error& e) { return e.at == tree.at; });
  };
  std::size_t dropped = 0;
  for (Tree& part : numbered.children) {
    if (part.key != "cluster" && part.key != "workload") continue;
    walk(part, [&](Tree& tree) {
      dropped += std::erase_if(tree.children, [&](const Tree& value) {
        return value.key != "kind" && value.key != "nodes" && is_refused(value);
      });
    });
  }
  const auto has_refusal = [&](Tree step) {
    if (const std::vector<Tree>* choices = choices_of_loop(step)) return choices->empty();
    bool refused = false;
    walk(step, [&](Tree& tree) { refused = refused || is_refused(tree); });
    return refused;
  };
  for (Tree& step : entry(numbered, "steps").children) {
    std::vector<Tree>* choices = choices_of_loop(step);
    if (choices == nullptr) continue;
    for (Tree& choice : *choices)
      dropped += std::erase_if(entry(choice, "serial").children, has_refusal);
    std::erase_if(*choices, [](const Tree& one) { return one.find("serial")->children.empty(); });
  }
  dropped += std::erase_if(entry(numbered, "steps").children, has_refusal);
  walk(numbered, [](Tree& tree) { tree.at = tree.key_at = {}; });
  root = std::move(numbered);
  return dropped > 0;
}

scenario::Errors errors_in_settings(Tree root) {
  Tree step{.kind = Tree::Kind::map};
  put(step, "sleep", scalar("1ms"));
  entry(root, "steps").children = {step};
  scenario::ReadResult read = scenario::read_scenario_tree(root, "");
  auto* errors = std::get_if<scenario::Errors>(&read);
  return errors != nullptr ? std::move(*errors) : scenario::Errors{};
}

}  // namespace search
