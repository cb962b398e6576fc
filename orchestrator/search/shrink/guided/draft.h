// SPDX-License-Identifier: Apache-2.0
// A scenario in the form in which the guided shrinker edits it: steps that remember why they are
// suspected, and the number of times that they run.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/search/shrink/edits.h"
#include "orchestrator/search/shrink/guided/clues.h"

namespace search {

struct Draft {
  // The steps before the first motif, which wait for the cluster.
  static constexpr std::size_t kWarmUp = 0;

  struct Step {
    Tree tree;
    StepClue clue{};
    std::size_t motif = kWarmUp;
  };

  Tree settings;  // all but the steps
  std::vector<Step> steps;
  unsigned rounds = 1;  // of all steps, except one that runs while the nodes start

  Tree tree() const;
  // The most suspected first. Of two that are suspected alike, the later one comes first.
  std::vector<std::size_t> motifs() const;
};

// The steps up to the violation. With the same seed they give the same run, and each keeps its
// random choices when others are removed. `tree` is that of `failing`, without names.
Draft draft_of(const scenario::Scenario& failing, const Tree& tree, const Clues& clues);

Draft with_only(Draft draft, const std::vector<std::size_t>& motifs);

// Replaces the loops that only wait by sleeps of the observed length, and rounds the durations.
Draft in_plain_form(Draft draft);

// Runs the steps several times, and lets the cluster recover after each round.
Draft repeated(Draft draft, const scenario::Scenario& failing);

// Removes what an edit has left behind: empty blocks, unused marks, two sleeps in a row.
void tidy(Draft& draft);

// Whether the step, or one inside it, is a fault or the work of an operator.
bool disturbs(const Tree& step);
// Whether a value in the tree refers to this id.
bool refers_to(const Tree& tree, const std::string& id);

}  // namespace search
