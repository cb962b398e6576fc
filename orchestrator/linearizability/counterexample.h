// SPDX-License-Identifier: Apache-2.0
// Reduces the operations of a key that is not linearizable to a small counterexample.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "orchestrator/linearizability/checker.h"
#include "orchestrator/linearizability/history.h"

namespace linearizability {

struct Counterexample {
  std::string rule;
  // Sorted by call. Completed operations whose results no order explains together, and operations
  // of unknown outcome that may have written the values in question.
  std::vector<OpIndex> operations;
};

// Precondition: `operations`, those of one key sorted by call, are not linearizable, and `result`
// says so.
//
// Step 1 takes the shortest prefix that is not linearizable. Operations that return later are
// pending in it. Step 2 drops results one after the other as long as the rest is still not
// linearizable: a completed mutation becomes one of unknown outcome, and a read disappears. This is
// sound, because an order that explains a history also explains it with fewer results known.
// (Removing a mutation would not be sound: a later read may have observed it.) If the operations
// that zones named are already a counterexample, step 1 starts from them.
//
// If many results remain, it tries to begin at a late write, which overwrites all that had ended
// before it. Of those, only the last write of a value in question is shown.
//
// `effort` bounds the work, in configurations and operations. If it runs out, the result is still a
// counterexample, but not a minimal one.
Counterexample minimize_counterexample(const History& history, std::span<const OpIndex> operations,
                                       const CheckerResult& result,
                                       std::uint64_t effort = 20'000'000);

}  // namespace linearizability
