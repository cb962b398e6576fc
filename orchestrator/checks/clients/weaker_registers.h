// SPDX-License-Identifier: Apache-2.0
// Reduces the weaker register models to linearizability. The reduced history is linearizable if the
// system satisfies the model, so the same checker judges it.
//
// Example: "a" and then "b" are appended and acknowledged, and a later read returns "a". If reads
// may be stale, its call moves to the start of the run, and the history is linearizable. A read
// of "ba" fails in either model.
#pragma once

#include <cstdint>
#include <vector>

#include "orchestrator/linearizability/history.h"
#include "orchestrator/policy/model.h"

namespace checks::from_clients {

// What linearizability::Operation lacks.
struct OperationContext {
  Write began;
  raft::Time ended = raft::Time::max();
  bool failed = false;      // by an error or a refusal; its `ret` is then set
  bool is_settled = false;  // the last read of its key and node, after the finish has waited
};

struct Reduced {
  std::vector<linearizability::Operation> operations;
  std::vector<std::uint32_t> unjudged_keys;  // their values do not name their writes
};

// The operations of one epoch. `contexts` belong to the operations of `history`, which also
// gets the new values.
//
// If a write may take effect several times before its answer, its last effect stands for it. An
// operation that may have seen an earlier one then tells nothing about the order.
//
// A read that may be stale counts as if it had begun with the run.
//
// After a permitted loss, the writes of the epoch start from whatever was left. So the older writes
// are taken out of all values.
Reduced reduce(linearizability::History& history, const std::vector<OperationContext>& contexts,
               const Epoch& epoch, const Model& model);

}  // namespace checks::from_clients
