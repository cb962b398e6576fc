// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/tree.h"

#include <algorithm>

#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/values.h"
#include "orchestrator/scenario/writer.h"
#include "proxy/wire/numbers.h"

namespace search {

Tree scalar(std::string text) {
  return {.kind = Tree::Kind::scalar, .text = std::move(text)};
}

Tree free_text(std::string text) {
  return {.kind = Tree::Kind::scalar, .text = std::move(text), .quoted = true};
}

Tree& entry(Tree& map, std::string_view key) {
  for (Tree& child : map.children) {
    if (child.key == key) return child;
  }
  return map.children.emplace_back(Tree{.kind = Tree::Kind::map, .key = std::string(key)});
}

void put(Tree& map, std::string_view key, Tree value) {
  value.key = key;
  entry(map, key) = std::move(value);
}

void drop(Tree& map, std::string_view key) {
  std::erase_if(map.children, [key](const Tree& child) { return child.key == key; });
}

void lay_over(Tree& base, const Tree& changes) {
  // The keys of `changes` differ, so each is looked up only among the few that `base` had before.
  const auto inherited = std::ssize(base.children);
  for (const Tree& change : changes.children) {
    const auto end = base.children.begin() + inherited;
    const auto found = std::ranges::find(base.children.begin(), end, change.key, &Tree::key);
    Tree& old = found == end ? base.children.emplace_back() : *found;
    const bool merges = is_map(old) && is_map(change) && !old.children.empty() &&
                        !old.find("one_of") && !change.find("one_of") && base.key != "rules";
    if (merges) {
      lay_over(old, change);
    } else {
      old = change;
    }
  }
}

std::string text_at(const Tree& map, std::string_view key) {
  const Tree* value = map.find(key);
  return value ? value->text : "";
}

void walk(Tree& tree, const std::function<void(Tree&)>& visit) {
  visit(tree);
  for (Tree& child : tree.children)
    walk(child, visit);
}

std::size_t values_in(const Tree& tree) {
  constexpr std::size_t kBytesOfValue = 200;
  std::size_t values = 1 + (tree.key.size() + tree.text.size()) / kBytesOfValue;
  for (const Tree& child : tree.children)
    values += values_in(child);
  return values;
}

std::size_t depth_of(const Tree& tree) {
  std::size_t depth = 0;
  for (const Tree& child : tree.children)
    depth = std::max(depth, 1 + depth_of(child));
  return depth;
}

unsigned fault_steps(const Tree& tree) {
  unsigned steps = tree.key == "fault" ? 1 : 0;
  for (const Tree& child : tree.children)
    steps += fault_steps(child);
  return steps;
}

std::optional<std::uint64_t> number_from(std::string_view text) {
  return squall::parse_number<std::uint64_t>(text);
}

std::optional<Duration> duration_from(const std::string& text) {
  const auto duration = scenario::parse_duration(text, {}, std::chrono::hours(24));
  return duration ? std::optional(*duration) : std::nullopt;
}

Tree tree_of(const scenario::Scenario& scenario) {
  return scenario::parse_yaml(scenario::write_scenario(scenario), scenario.name).root;
}

std::optional<scenario::Scenario> scenario_of(const Tree& tree) {
  scenario::ReadResult read = scenario::read_scenario_tree(tree, "");
  auto* valid = std::get_if<scenario::Scenario>(&read);
  return valid ? std::optional(std::move(*valid)) : std::nullopt;
}

}  // namespace search
