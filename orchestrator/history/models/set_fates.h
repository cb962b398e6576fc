// SPDX-License-Identifier: Apache-2.0
// What became of each element of a set. check_sets() stops at the first anomaly of a key; the fates
// let a caller count all of them.
#pragma once

#include <cstdint>
#include <vector>

#include "orchestrator/history/models/set.h"

namespace linearizability {

// The pointers are into the history, and null if there is no such operation. A read misses the
// element if it lacks it, although it was called after `known` had returned.
struct ElementFate {
  std::uint32_t key = 0;
  std::uint32_t element = 0;
  const SetOperation* add = nullptr;
  const SetOperation* first_with = nullptr;  // of the reads with it, the first that returned
  const SetOperation* last_with = nullptr;   // and the last that was called
  const SetOperation* known = nullptr;       // `add` or `first_with`, whichever returned first
  const SetOperation* twice = nullptr;       // a read with several copies
  bool covered = false;                      // a read was called after `known` had returned

  const SetOperation* missed = nullptr;    // the first miss that was called before `last_with`
  const SetOperation* vanished = nullptr;  // the first such miss by a server that had shown it
  const SetOperation* shown = nullptr;     // that earlier read of the server
  const SetOperation* gone = nullptr;      // the first miss that was called after `last_with`

  const SetOperation* final_with = nullptr;     // a final read with it
  const SetOperation* final_without = nullptr;  // a final read that misses it
  // `final_without` has an element that was added later, so it is not an older state of the set.
  bool was_skipped = false;
};

// Precondition: no element is added to a key twice. One fate for each element that was added to a
// key or read in it, sorted by key and element.
std::vector<ElementFate> fates_of(const SetHistory& history);

}  // namespace linearizability
