// SPDX-License-Identifier: Apache-2.0
// Shortens a growing history that has no log indexes; settle.h does that for one that has them.
//
// A cut is a successful write that overlaps no other answered operation on its key. If the
// operations up to it are linearizable, and so are those from it on, the two orders join into one.
// The converse does not hold: a write with an unknown outcome may take effect long after the cut.
// So a violation in a shortened history proves nothing, and must be confirmed on the whole one.
#pragma once

#include <vector>

#include "orchestrator/linearizability/history.h"

namespace linearizability {

inline constexpr Timestamp kNoCut = std::numeric_limits<Timestamp>::min();

// By key: the call of its last cut that returned before `before`, or kNoCut. No operation that was
// called before that time may still get an answer.
std::vector<Timestamp> find_cuts(const History& history, Timestamp before);

// The operations of each key from its cut on.
std::vector<Operation> from_cuts(const std::vector<Operation>& operations,
                                 const std::vector<Timestamp>& cuts);

// Frees the values that no operation has any more.
void drop_unused_values(History& history);

}  // namespace linearizability
