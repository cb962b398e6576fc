// SPDX-License-Identifier: Apache-2.0
// Turns a template of a grammar into plain YAML. A template is YAML with these additions:
//
//   3..8, 5ms..60ms   a number or duration from this range
//   2T, 0.5T..3T      a multiple of the variable T, a duration
//   {one_of: [a, b]}  one of these; {weight: 3, value: a} counts three times; `~` omits the key
//   $name             the value of a variable, or a new draw of a rule; $node is any node,
//                     $process any process of the kind, $action any of its actions, and
//                     $usual_rate the rate with which the workload begins
//   with: ...         in a map: the keys of this map, or of these maps
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "orchestrator/search/grammar/grammar.h"
#include "raft/random.h"

namespace search {

// Of all that one drawer draws. See values_in().
inline constexpr std::size_t kMostValues = 200'000;

// All functions throw GrammarError.
class Drawer {
 public:
  // `rules` outlives the drawer and its copies.
  Drawer(const Tree& rules, std::uint64_t seed) : rules_(&rules), random_(seed) {}

  // A drawer with the same variables and other random numbers.
  Drawer with_seed(std::uint64_t seed) const;
  void set_nodes(std::uint64_t nodes) { nodes_ = nodes; }
  void set_usual_rate(std::string rate) { usual_rate_ = std::move(rate); }
  // Precondition: there is one at least.
  void set_processes(std::vector<std::string> names) { processes_ = std::move(names); }
  void set_actions(std::vector<std::string> names) { actions_ = std::move(names); }  // the same
  void set_data_files(std::vector<std::string> patterns) { data_files_ = std::move(patterns); }

  // Draws the entries of the map in their order, and keeps them as variables.
  void let(const Tree& map);
  Tree draw(const Tree& pattern);
  // An index, with a chance in proportion to its weight. Precondition: a weight is above 0.
  std::size_t pick(const std::vector<std::uint64_t>& weights);

 private:
  void count(std::size_t values, scenario::Position at);
  Tree draw_scalar(const Tree& pattern);
  Tree draw_reference(const Tree& pattern);
  Tree draw_choice(const Tree& pattern);
  Tree draw_list(const Tree& pattern);
  void draw_entries(const Tree& pattern, Tree& map);
  std::optional<Duration> duration_of(const std::string& text, scenario::Position at) const;

  const Tree* rules_;
  raft::Random random_;
  Tree variables_{.kind = Tree::Kind::map};
  std::uint64_t nodes_ = 1;
  std::vector<std::string> processes_{"main"};
  std::vector<std::string> data_files_{"*"};
  std::vector<std::string> actions_{"compact"};
  std::string usual_rate_ = "100";
  std::size_t drawn_ = 0;  // values so far
  std::size_t depth_ = 0;  // of rules that are being drawn
};

}  // namespace search
