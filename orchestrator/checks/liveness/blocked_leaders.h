// SPDX-License-Identifier: Apache-2.0
// Finds leaders that know of committed entries and apply none for a long time, for example because
// their own disk hangs. The other nodes have committed these entries, so one of them could serve.
//
// Example: n1 advances its commit index at 2 s, and until 9 s it leads and logs, but neither
// applies nor persists. That is a block of 7 s. A pause of n1 in that time excuses it, and a fault
// of its disk does not.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace checks {

class BlockedLeaders {
 public:
  struct Block {
    raft::NodeId leader;
    raft::Index index;  // committed, and not applied
    raft::Time from{};
    raft::Time to{};
    evidence::Where where;
  };

  void on_fault(const evidence::FaultEvent& event);
  void on_node(const evidence::NodeEvent& event);
  // The first one of this length during which the leader's CPU and clock had no fault.
  std::optional<Block> longer_than(raft::Duration limit) const;

 private:
  struct Fault {
    std::string id;
    std::vector<raft::NodeId> nodes;
    raft::Time from{};
    raft::Time to = raft::Time::max();
  };

  std::map<raft::NodeId, Block> open_;
  std::vector<Block> blocks_;
  std::vector<Fault> faults_;
};

}  // namespace checks
