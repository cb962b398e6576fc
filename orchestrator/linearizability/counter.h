// SPDX-License-Identifier: Apache-2.0
// Counters. A read depends on all adds before it, so no small set of operations refutes it. An
// explanation gives sums instead, and shows the operations next to the read.
#pragma once

#include <optional>
#include <span>

#include "orchestrator/linearizability/counterexample.h"

namespace linearizability {

// Finds a read that is below or above all sums that the counter can have had during it, in
// O(n log n). `operations` are those of one key, sorted by call.
std::optional<Counterexample> read_out_of_bounds(const History& history,
                                                 std::span<const OpIndex> operations);

// Explains a counter that has no order up to the return at `end`.
Counterexample explain_counter(const History& history, std::span<const OpIndex> operations,
                               Timestamp end);

}  // namespace linearizability
