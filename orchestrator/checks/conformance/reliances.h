// SPDX-License-Identifier: Apache-2.0
// Judges the steps that are right only if other nodes have reached this one shortly before.
//
//   - n2 denies n3's vote because it has heard from a leader within the minimum election timeout.
//     This is wrong if no leader could reach n2 for longer than that.
//   - n1 serves a read by its lease because a quorum has answered it within that time. This is
//     wrong if n1 has been cut off for longer.
//
// Example: n1 leads and is cut off at 5.0 s. With election timeouts from 150 ms on, its last lease
// ends at 5.15 s at the latest, since another node may lead from then on.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "orchestrator/checks/conformance/guards.h"
#include "orchestrator/policy/violation.h"
#include "orchestrator/replay/replay.h"
#include "orchestrator/replay/surroundings.h"

namespace checks::spec {

class Reliances {
 public:
  // Remembers a step of a node. `state` is the node's state.
  void add(Reliance reliance, const evidence::NodeEvent& event, const State& state);

  // Forgets each read by a lease that a later one follows before anything in the cluster changes.
  // If the earlier read was too late, so is the later one.
  void thin_out(const replay::Replay& run);

  // Calls `on_wrong` for each wrong step. All evidence must have been read.
  void judge(const replay::Replay& run, const std::function<void(Violation)>& on_wrong);

 private:
  struct Step {
    Reliance reliance = Reliance::none;
    raft::NodeId node;
    raft::NodeId candidate;  // whose vote was denied
    bool leads = false;
    raft::Duration limit{};  // the minimum election timeout
    raft::Time at{};
    evidence::Where where;
  };
  std::vector<Step> steps_;
};

}  // namespace checks::spec
