// SPDX-License-Identifier: Apache-2.0
// A grammar describes a family of scenarios: templates for the cluster and the workload, and
// weighted motifs, which are short schedules of faults. docs/reference/grammars.md explains the
// file.
#pragma once

#include <array>
#include <filesystem>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/search/grammar/tree.h"
#include "orchestrator/workloads/workload.h"

namespace search {

// A mistake in a grammar. `at` is 0:0 if it has no place in the user's file.
class GrammarError : public std::runtime_error {
 public:
  GrammarError(scenario::Position at, const std::string& message)
      : std::runtime_error(message), at_(at) {}
  scenario::Position at() const { return at_; }
  std::string text(const std::string& file) const;  // "brutal.yaml:7:5: message"

 private:
  scenario::Position at_;
};

// The limits or the fixed settings rule out every motif.
class NoMotifApplies : public GrammarError {
 public:
  explicit NoMotifApplies(const std::string& why) : GrammarError({}, why) {}
};

struct Motif {
  std::string name;
  std::uint64_t weight = 1;
  Tree let;  // variables, drawn anew for each use of the motif
  Tree steps;
  // A workload that the scenario must have, or a key that its kind must have. Empty: none.
  std::string only_for{};
};

// All trees are templates, see draw.h.
struct Grammar {
  std::string name;
  std::string text;  // all of it on one line: equal texts draw equal scenarios
  bool is_built_in = false;
  bool majority_may_be_down = false;
  Tree let;         // variables, drawn once for each scenario
  Tree rules;       // templates with names, drawn at each use
  Tree settings;    // the keys of the scenario apart from its name, seed and steps
  Tree workloads;   // by name, beyond registers: the keys that change in `workload`
  Tree count;       // of motifs in a scenario
  Tree swarm;       // the chance in percent that a scenario goes without a fault, for each fault
  Tree focus;       // the number of different motifs to which a scenario keeps
  Tree upgrade;     // the steps `before` a rolling upgrade, for each `node`, and `after` it
  Tree first;       // steps before the first motif,
  Tree between;     // after each motif,
  Tree last;        // and at the end
  Tree own;         // the user's file, if that extends another grammar
  Tree overridden;  // the keys of the scenario that --set gives; these are no templates
  std::vector<Motif> motifs;
  std::vector<std::string>
      faults;  // that they can draw, with `membership`, `transfer`, `maintenance`
};

// Adds the words of Grammar::faults that occur in a template or a scenario.
void collect_faults(const Tree& tree, std::set<std::string>& words);
bool changes_members(const std::string& key);

// Throws GrammarError. Mistakes inside templates show when they are drawn: see check_grammar().
// A kind that it names may be a file in `folder`.
Grammar read_grammar(const scenario::Document& document, const std::filesystem::path& folder = {});

// The files of scenarios/soak/ are built into the program. The text of any other name is empty.
std::string_view built_in_grammar_text(std::string_view name);
const Grammar& built_in_grammar(std::string_view name);
inline const Grammar& default_grammar() {
  return built_in_grammar("default");
}

}  // namespace search
