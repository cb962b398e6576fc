// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/openings.h"

#include "raft/assert.h"

namespace search {
namespace {

Tree opening_from(std::string_view text) {
  return scenario::parse_yaml(text, "opening").root;
}

// The generator itself allows waits and faults to miss.
void forgive(Tree& tree) {
  tree.at = tree.key_at = {};
  if (is_list(tree))
    std::erase_if(tree.children, [](const Tree& step) { return step.find("expect") != nullptr; });
  if (!is_map(tree)) return;
  if (tree.find("agree")) tree = opening_from("serial: [put: {key: agree}, sleep: 100ms]");
  drop(tree, "premise");
  drop(tree, "skip_if_unmet");
  drop(tree, "past_snapshot");  // a soak may draw a threshold of many thousands
  if (const Tree* node = tree.find("elect"); node != nullptr && !is_map(*node))
    put(tree, "elect", opening_from("node: " + node->text));
  if (tree.key == "start") drop(tree, "accepted");
  if (tree.key == "get") drop(tree, "value");
  if (tree.key == "get" || tree.key == "put") put(tree, "may_fail", scalar("true"));
  const bool waits = tree.key == "get" || tree.key == "put" || tree.key == "wait_for" ||
                     tree.key == "when" || tree.key == "elect" || tree.find("before");
  if (waits && !tree.find("timeout")) put(tree, "timeout", scalar("3s"));
}

}  // namespace

std::optional<Opening> opening_of_turn(std::uint64_t turn) {
  constexpr std::uint64_t kTurns = 11;  // a prime, so that each opening meets each workload
  const std::vector<std::string_view> texts = opening_texts();
  RAFT_ASSERT(texts.size() < kTurns);
  if (turn % kTurns >= texts.size()) return std::nullopt;
  Tree file = opening_from(texts[turn % kTurns]);
  Tree steps =
      opening_from("[{clients: pause, name: ''}, heal: all, restart: all, clients: resume]");
  put(steps.children.front(), "name", free_text(text_at(file, "name")));
  const std::vector<Tree>& own = entry(file, "steps").children;
  steps.children.insert(steps.children.begin() + 1, own.begin(), own.end());
  walk(steps, forgive);
  return Opening{std::move(steps), text_at(entry(file, "cluster"), "snapshot_threshold")};
}

}  // namespace search
