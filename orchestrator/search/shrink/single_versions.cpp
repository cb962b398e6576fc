// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/single_versions.h"

#include <fmt/format.h>

#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/search/grammar/tree.h"

namespace search {

std::optional<scenario::Scenario> with_only_kind(const scenario::Scenario& scenario,
                                                 const std::string& source) {
  Tree tree = tree_of(scenario);
  walk(tree, [&source](Tree& map) {
    if (map.key == "cluster" || (map.key == "set" && map.find("kind")))
      put(map, "kind", free_text(source));
    if (map.key != "node_settings") return;
    for (Tree& node : map.children)
      put(node, "kind", free_text(source));
  });
  return scenario_of(tree);
}

std::string show_single_versions(const Reruns& reruns, const scenario::Scenario& found,
                                 const scenario::Scenario& shrunk) {
  const std::vector<const scenario::NodeKind*> kinds = scenario::kinds_of(found);
  const auto is_same_server = [&kinds](const scenario::NodeKind* kind) {
    return kind->can_be_varied() && kind->file == kinds.front()->file;
  };
  if (kinds.size() < 2 || !std::ranges::all_of(kinds, is_same_server)) return {};
  std::string all;
  reruns.inquiry().begin(Stage::single_versions);
  for (const scenario::NodeKind* kind : kinds) {
    const std::string version = engine::version_of_kind(*kind);
    const std::string name = version.empty() ? kind->source : kind->name + ' ' + version;
    const std::optional<scenario::Scenario> alone = with_only_kind(shrunk, kind->source);
    if (!alone) continue;
    Rate rate = reruns.with_own_seed(*alone, 1);
    const Rate others = reruns.with_other_seeds(*alone);
    rate.runs += others.runs;
    rate.failed += others.failed;
    if (rate.runs == 0) {
      reruns.inquiry().say(fmt::format("--shrink-for leaves no time to try {} alone.", name));
      continue;
    }
    const std::string sentence = fmt::format("With {} alone, it {}.", name, rate_text(rate));
    reruns.inquiry().say(sentence);
    all += ' ' + sentence;
  }
  return all;
}

}  // namespace search
