// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/edits.h"

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/thresholds.h"
#include "orchestrator/scenario/meaning.h"
#include "orchestrator/scenario/values.h"

namespace search {

Tree tree_from(const std::string& yaml) {
  return scenario::parse_yaml(yaml, "").root;
}

Tree* inner_steps_of(Tree& step) {
  if (step.find("repeat")) return &entry(entry(step, "repeat"), "steps");
  for (const char* block : {"serial", "parallel", "race", "while_starting"}) {
    if (step.find(block) && is_list(*step.find(block))) return &entry(step, block);
  }
  return nullptr;
}

bool is_drawn_aim(const Tree& value) {
  constexpr std::array<std::string_view, 4> kDrawn{"one", "minority", "majority", "some"};
  return scenario::is_aim_key(value.key) && std::ranges::contains(kDrawn, value.text);
}

const char* aim_key_of(const Tree& step) {
  return step.find("isolate") ? "isolate" : "target";
}

void tie_to_event(Tree& step, std::string_view event, const std::string& actor) {
  put(step, "when",
      tree_from(fmt::format("{{event: {{type: {}}}, timeout: 1s, may_fail: true}}", event)));
  if (actor.empty()) return;
  put(entry(step, "when"), "as", scalar(actor));
  put(step, aim_key_of(step), scalar(actor));
}

Tree in_loop(const std::vector<Tree>& steps, unsigned rounds) {
  Tree once{.kind = Tree::Kind::sequence};
  Tree loop = tree_from(fmt::format("{{repeat: {{times: {}, steps: []}}}}", rounds));
  std::vector<Tree>& body = inner_steps_of(loop)->children;
  for (const Tree& step : steps)
    (rounds > 1 && !step.find("while_starting") ? body : once.children).push_back(step);
  if (body.empty()) return once;
  const bool is_one_sleep =
      body.size() == 1 && body[0].children.size() == 1 && body[0].find("sleep");
  const bool is_lengthened =
      is_one_sleep && lengthen(body[0].children[0], static_cast<int>(rounds));
  once.children.push_back(is_lengthened ? body[0] : loop);
  return once;
}

bool lengthen(Tree& value, int factor) {
  const Duration time = duration_from(value.text).value_or(Duration{});
  if (time > Duration{}) value.text = scenario::duration_text(factor * time);
  return time > Duration{};
}

void drop_thresholds(Tree& scenario, scenario::NodeKind kind,
                     const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    auto found = scenario::find_kind(scenario::source_without_threshold(kind, name));
    if (auto* valid = std::get_if<scenario::NodeKind>(&found)) kind = std::move(*valid);
  }
  put(entry(scenario, "cluster"), "kind", free_text(kind.source));
}

}  // namespace search
