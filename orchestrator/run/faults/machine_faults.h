// SPDX-License-Identifier: Apache-2.0
// The active faults of the nodes' machines, and the state of each machine that follows from them.
//
// A pause ends when its process ends. The other faults outlive the process: if n1 is slow, is
// killed and starts again, the new process is slow, too. If two faults of the same type affect a
// node, the later one counts.
#pragma once

#include <array>
#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "node/protocol/machine_faults.h"
#include "raft/types.h"

namespace run {

class MachineFaults {
 public:
  using Nodes = std::vector<raft::NodeId>;

  void begin(const std::string& id, const node::MachineFault& fault, Nodes nodes);
  // Returns the nodes that the fault affected; none if it is not active.
  Nodes end(const std::string& id);
  // Stops or continues the nodes of a `slow` fault, and returns them. They do not count as paused.
  Nodes throttle(const std::string& id, bool stopped);
  bool is_paused(raft::NodeId node) const;

  // The node's process has ended, and with it the node's pauses. Returns these, each with the nodes
  // that it still affects.
  std::vector<std::pair<std::string, Nodes>> on_exited(raft::NodeId node);

  // The changes that bring the active faults into effect on a node that is up. A process reads
  // messages only once it is ready; until then only a pause can begin or end.
  std::vector<node::MachineFault> update(raft::NodeId node, bool ready);

  // The same for the faults of its disk, which need no process.
  std::vector<node::DiskOrder> update_disk(raft::NodeId node);
  node::SlowDisk slow_disk_of(raft::NodeId node) const;
  template <class Fault>
  Fault in_force(raft::NodeId node) const {
    return std::get<Fault>(wanted(node)[node::MachineFault(Fault{}).index()]);
  }

 private:
  struct Active {
    std::string id;
    node::MachineFault fault;
    Nodes nodes;
    bool throttles = false;  // its nodes are stopped now
  };
  // One fault of each type, at its index; a default value if none of that type is active.
  using State = std::array<node::MachineFault, std::variant_size_v<node::MachineFault>>;

  State wanted(raft::NodeId node) const;

  std::vector<Active> active_;             // in the order in which they began
  std::map<raft::NodeId, State> current_;  // as last sent to the node
  std::map<raft::NodeId, State> disks_;    // as last ordered
};

}  // namespace run
