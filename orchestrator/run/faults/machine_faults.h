// SPDX-License-Identifier: Apache-2.0
// The active faults of the nodes' machines, and the state of each machine that follows from them.
//
// A pause ends when its process ends. The other faults outlive the process: if n1 is slow, is
// killed and starts again, the new process is slow, too. Faults of the same type on one node
// combine, and the caller refuses one that cannot.
#pragma once

#include <array>
#include <cstdint>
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

  enum class Origin : std::uint8_t {
    step,
    freeze,  // the slow clock that stands for a step's `freeze_timers` on a server
    means,   // of squall, for example to an election. Its clock rate yields to that of a step
  };

  // Precondition: conflict_with() finds nothing on these nodes, or the fault is a means.
  void begin(const std::string& id, const node::MachineFault& fault, Nodes nodes,
             Origin origin = Origin::step);
  // The id of an active fault on the node with which this one cannot combine; empty if there is
  // none. The fault `replaced` does not count.
  std::string conflict_with(const node::MachineFault& fault, raft::NodeId node,
                            const std::string& replaced = {}) const;
  // Returns the nodes that the fault affected; none if it is not active.
  Nodes end(const std::string& id);
  // The fault affects these nodes from now on, and counts as the latest one.
  void move(const std::string& id, Nodes nodes);
  // A call to the node's disk has failed. A `disk_error` with `nth` has then done its work there.
  void on_failed_call(raft::NodeId node);
  // Stops or continues the nodes of a `slow` fault, and returns them. They do not count as paused.
  Nodes throttle(const std::string& id, bool stopped);
  bool is_paused(raft::NodeId node) const;

  // The node's process has ended, and with it the node's pauses. Returns these, each with the nodes
  // that it still affects.
  std::vector<std::pair<std::string, Nodes>> on_exited(raft::NodeId node);

  // The changes that bring the active faults into effect on a node that is up. A process reads
  // messages only once it is ready; until then only a pause can begin or end, and a clock
  // that the supervisor keeps.
  std::vector<node::MachineFault> update(raft::NodeId node, bool ready, bool is_supervised = false);
  // The clock of a supervised process that starts now. update() then counts it as in effect.
  node::SetClock clock_for_start(raft::NodeId node);

  // The same for the faults of its disk, which need no process.
  std::vector<node::DiskOrder> update_disk(raft::NodeId node);
  template <class Fault>
  Fault in_force(raft::NodeId node) const {
    return std::get<Fault>(wanted(node)[node::MachineFault(Fault{}).index()]);
  }

 private:
  struct Active {
    std::string id;
    node::MachineFault fault;
    Nodes nodes;
    Origin origin = Origin::step;
    bool throttles = false;  // its nodes are stopped now
    Nodes spent{};

    bool affects(raft::NodeId node) const;
  };
  // One fault of each type, at its index; a default value if none of that type is active.
  using State = std::array<node::MachineFault, std::variant_size_v<node::MachineFault>>;

  State wanted(raft::NodeId node) const;

  std::vector<Active> active_;             // in the order in which they began
  std::map<raft::NodeId, State> current_;  // as last sent to the node
  std::map<raft::NodeId, State> disks_;    // as last ordered
};

}  // namespace run
