// SPDX-License-Identifier: Apache-2.0
// A kind can promise that its leader resigns when it no longer hears a quorum (CheckQuorum).
#pragma once

#include <map>
#include <vector>

#include "orchestrator/policy/ledger.h"
#include "orchestrator/policy/violation.h"
#include "orchestrator/replay/replay.h"

namespace checks::from_servers {

class Resignations {
 public:
  void on_node(const evidence::NodeEvent& event);
  // Sets only `violations` and `unknown`.
  Findings judge(const replay::Replay& run, Ledger& ledger) const;

 private:
  // The node has named itself as the leader.
  struct Claim : replay::Interval {
    evidence::Where where;
    raft::Time may_last_until = raft::Time::max();  // after `to` if its status then went unanswered
  };
  std::map<raft::NodeId, std::vector<Claim>> claims_;
};

}  // namespace checks::from_servers
