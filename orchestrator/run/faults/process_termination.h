// SPDX-License-Identifier: Apache-2.0
// Terminates the processes that a fault targets, together or one by one
// (node/protocol/process_faults.h).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/run/faults/confirmation_wait.h"

namespace run {

// Some faults change the disks of nodes that are down, and `restart_all` starts them.
bool reaches_dead_nodes(const node::ProcessFault& how);

// Whether a step need not wait for this node's start any longer.
bool has_started(const RunContext& context, raft::NodeId node);

class ProcessTermination {
 public:
  using Nodes = std::vector<raft::NodeId>;

  // If the fault has a point, it waits until the disk of one of `watched` has halted there.
  ProcessTermination(const scenario::FaultStep& step, Nodes nodes, Nodes watched,
                     RunContext& context);

  // Returns true when the fault is over; `outcome` is set if a process did not exit, or if no disk
  // reached the point.
  bool advance(RunContext& context, std::optional<StepResult>& outcome);
  std::optional<raft::Time> wake_at() const;
  bool has_begun() const { return !ended_.empty(); }
  void give_up(RunContext& context);

 private:
  void end_next(RunContext& context);
  void order_disks(const Nodes& nodes, RunContext& context);
  bool are_back(const RunContext& context) const;

  const scenario::FaultStep& step_;
  const scenario::KillFault& fault_;
  Nodes waiting_;
  Nodes watched_;  // until the fault begins
  raft::Time point_deadline_;
  std::map<raft::NodeId, std::uint32_t> ended_;  // incarnations
  std::optional<ConfirmationWait> exits_;
  raft::Time stopped_by_{};  // the terminated processes may take until then
};

}  // namespace run
