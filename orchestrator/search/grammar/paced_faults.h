// SPDX-License-Identifier: Apache-2.0
// With --fault-interval or --max-down, a soak injects one plain fault at a time, and brings all
// nodes back before the next. A grammar's motifs overlap, and could keep to neither.
#pragma once

#include <cstdint>
#include <optional>

#include "orchestrator/search/grammar/tree.h"
#include "raft/random.h"

namespace search {

// The steps of a plain motif, for a cluster of this size. Nothing if they could take down more than
// `max_down` nodes.
std::optional<Tree> paced(Tree steps, std::uint64_t nodes, std::optional<unsigned> max_down,
                          raft::Random& random);

// Fits the times of a plain motif to a longer election timeout than the usual one.
void stretch_plain(Tree& steps, Duration election_timeout);

}  // namespace search
