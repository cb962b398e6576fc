// SPDX-License-Identifier: Apache-2.0
// The consistency model by which the checks judge a run. A weaker promise selects a weaker model,
// and never switches a check off.
#pragma once

#include <vector>

#include "node/protocol/terms.h"
#include "orchestrator/policy/losses.h"

namespace checks {

struct Model {
  bool fresh_reads = true;      // of a register
  bool fresh_set_reads = true;  // of a set
  bool fresh_probe = true;      // false: the finish reads its probe until each node shows it
  bool writes_once = true;      // false: a write may take effect several times before its answer
  bool keeps_writes = true;     // false: only the operations of one Epoch must be consistent
  node::Isolation isolation = node::Isolation::strict_serializable;
};
Model model_of(const node::Terms& terms);

// A time between permitted losses. Its operations must be consistent with each other.
struct Epoch {
  raft::Time from{};
  raft::Time until = raft::Time::max();
  std::vector<PermittedLoss> earlier{};  // those that may still lose a write after `from`

  bool is_first() const { return from == raft::Time{}; }
  bool is_whole_run() const { return is_first() && until == raft::Time::max(); }
  // No earlier loss can have touched the operation, which began before the next one.
  bool has(const Write& operation) const;
};
// In their order, and never empty. Without a permitted loss, the whole run is one epoch.
std::vector<Epoch> epochs_of(const replay::Incidents& incidents);

}  // namespace checks
