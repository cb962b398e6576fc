// SPDX-License-Identifier: Apache-2.0
// Gives a healed cluster time to do what it still owes the workload: to expire each lease, and to
// deliver the last write to each watcher. The check of the workload judges what came of it.
#pragma once

#include "orchestrator/run/steps/caller.h"

namespace run {

class FinalRequests {
 public:
  // Precondition: the workload has an operation generator. `caller` is idle, and outlives this.
  FinalRequests(Caller& caller, RunContext& context);

  // Returns true once it is over. `caller` is then idle.
  bool advance(RunContext& context);
  raft::Time wake_at() const;
  raft::Time began() const { return began_; }

 private:
  Caller& caller_;
  raft::Time began_;
  raft::Time deadline_;
  raft::Duration pause_;  // after a request that did not succeed
  raft::Time next_at_;
  std::optional<node::Operation> open_;
  bool has_asked_all_ = false;
};

}  // namespace run
