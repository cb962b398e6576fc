// SPDX-License-Identifier: Apache-2.0
// The moments in a server's traffic that help to explain a failure, or rule out an excuse.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace replay::wire {

class Milestones {
 public:
  struct Snapshot {
    raft::NodeId node;
    raft::NodeId sender;
    std::uint64_t index = 0;
    raft::Time at{};
    evidence::Where where;
  };

  void on_node(const evidence::NodeEvent& event, bool has_synced);

  // Those that have reached a server, each by its last chunk.
  const std::vector<Snapshot>& snapshots() const { return snapshots_; }
  // When the node's process ended at `end`, all that it had logged before this time was durable.
  raft::Time durable_until(raft::NodeId node, raft::Time end) const;

  // Whether the node acknowledged new entries in between: a higher index than it ever had. It knows
  // only the last time of each process.
  bool has_acknowledged(raft::NodeId node, raft::Time after, raft::Time before) const;

 private:
  // The last sync may have begun long before it ended, but not before the one that preceded it.
  struct Life {
    raft::Time from{};
    raft::Time last_sync{};
    raft::Time sync_before{};
    raft::Time last_ack{};
  };
  std::vector<Snapshot> snapshots_;
  std::map<raft::NodeId, std::vector<Life>> lives_;
  std::map<raft::NodeId, std::uint64_t> highest_acks_;
};

}  // namespace replay::wire
