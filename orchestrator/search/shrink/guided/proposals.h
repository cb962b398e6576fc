// SPDX-License-Identifier: Apache-2.0
// The edits that the guided shrinker tries, each list with the most promising one first. An edit
// may give an invalid scenario.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "orchestrator/search/shrink/guided/draft.h"

namespace search {

struct Edit {
  std::string name;  // the same for the same edit of a later draft
  Draft draft;
  // Of more or less time for the same steps, whose effect a few seeds cannot show.
  enum class Chances : std::uint8_t { unknown, more, fewer };
  Chances chances = Chances::unknown;

  bool adds_chances() const { return chances == Chances::more; }
};

// These take the draft, and the scenario that it stands for.

// Fewer nodes, motifs and faults. The least suspected go first.
std::vector<Edit> edits_of_causes(const Draft& draft, const scenario::Scenario& scenario);
// Fewer of the steps between the faults.
std::vector<Edit> edits_of_other_steps(const Draft& draft);
// No loop, no workload, fewer settings.
std::vector<Edit> edits_of_settings(const Draft& draft, const scenario::Scenario& scenario);

// Edits that may free the failure from its seed. A run may get `growth` times as expensive.
std::vector<Edit> amplifying_edits(const Draft& draft, const scenario::Scenario& scenario,
                                   unsigned growth);
Draft with_more_load(Draft draft, const scenario::Scenario& scenario, unsigned factor);

}  // namespace search
