// SPDX-License-Identifier: Apache-2.0
// Edits of YAML trees. The generator and the shrinker work on the tree of a scenario and leave its
// meaning to the reader, so they serve every word of the language without knowing it.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "orchestrator/scenario/scenario.h"
#include "orchestrator/scenario/yaml_tree.h"

namespace search {

using Tree = scenario::YamlNode;
using scenario::Duration;

Tree scalar(std::string text);
Tree free_text(std::string text);
inline bool is_map(const Tree& tree) {
  return tree.kind == Tree::Kind::map;
}
inline bool is_list(const Tree& tree) {
  return tree.kind == Tree::Kind::sequence;
}

// The value under `key`; a missing one is added as an empty map.
Tree& entry(Tree& map, std::string_view key);
// Adds or replaces the value under `key`.
void put(Tree& map, std::string_view key, Tree value);
void drop(Tree& map, std::string_view key);
// Maps are merged key by key. Choices, rules and all other values are replaced.
void lay_over(Tree& base, const Tree& changes);
// The scalar under `key`, or an empty text.
std::string text_at(const Tree& map, std::string_view key);

// Calls `visit` for the tree and then for everything in it.
void walk(Tree& tree, const std::function<void(Tree&)>& visit);
// The number of values in the tree, as a measure of its memory: a long text counts as several.
std::size_t values_in(const Tree& tree);
// The levels of maps and lists in the tree.
std::size_t depth_of(const Tree& tree);
// The number of steps in the tree that start a fault.
unsigned fault_steps(const Tree& tree);

// These return nullopt for any other text.
std::optional<std::uint64_t> number_from(std::string_view text);
std::optional<Duration> duration_from(const std::string& text);

Tree tree_of(const scenario::Scenario& scenario);
// nullopt if the reader refuses the tree.
std::optional<scenario::Scenario> scenario_of(const Tree& tree);

}  // namespace search
