// SPDX-License-Identifier: Apache-2.0
// A grammar describes a family of scenarios: templates for the cluster and the workload, and
// weighted motifs, which are short schedules of faults. docs/grammars.md explains the file.
#pragma once

#include <stdexcept>
#include <string>
#include <vector>

#include "orchestrator/search/tree.h"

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

struct Motif {
  std::string name;
  std::uint64_t weight = 1;
  Tree let;  // variables, drawn anew for each use of the motif
  Tree steps;
};

// All trees are templates, see draw.h.
struct Grammar {
  std::string name;
  std::string text;  // all of it on one line: equal texts draw equal scenarios
  bool majority_may_be_down = false;
  Tree let;       // variables, drawn once for each scenario
  Tree rules;     // templates with names, drawn at each use
  Tree settings;  // the keys of the scenario apart from its name, seed and steps
  Tree count;     // of motifs in a scenario
  Tree first;     // steps before the first motif,
  Tree between;   // after each motif,
  Tree last;      // and at the end
  std::vector<Motif> motifs;
};

// Throws GrammarError. Mistakes inside templates show when they are drawn: see check_grammar().
Grammar read_grammar(const scenario::Document& document);

// scenarios/soak/default.yaml, which is built into the program.
std::string_view default_grammar_text();
const Grammar& default_grammar();
// scenarios/soak/blackbox.yaml, the default for kinds that report no roles. It is built in, too.
std::string_view blackbox_grammar_text();
const Grammar& blackbox_grammar();

}  // namespace search
