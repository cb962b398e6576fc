// SPDX-License-Identifier: Apache-2.0
// Finds the processes of a node, in either cluster, and keeps them going while a tool looks at
// them.
#pragma once

#include <string>
#include <vector>

#include <sys/types.h>

#include "orchestrator/cluster/cluster.h"
#include "orchestrator/scenario/kinds/kind.h"
#include "orchestrator/supervisor/serial/serial_supervisor.h"

namespace cluster {
class SimulatedCluster;
}

namespace inspect {

struct Process {
  pid_t pid = 0;  // in squall's PID namespace
  std::string name{};
  std::vector<supervisor::SerialSupervisor::Spin> spins{};
};

class Inspector {
 public:
  Inspector(cluster::Cluster& cluster, const scenario::Scenario& scenario,
            evidence::RunFolder folder);

  const scenario::NodeKind& kind_of(raft::NodeId node) const;
  const evidence::RunFolder& folder() const { return folder_; }
  bool is_simulated() const { return simulated_ != nullptr; }
  // Whether the node is an object in this process: squall's own Raft or a library, simulated.
  bool is_in_process(raft::NodeId node) const;
  // The size of the files of such a node.
  std::int64_t simulated_disk_use(raft::NodeId node) const;

  // Those of the system under test, without hosts and drivers. Parents come first.
  // `programs` limits them to the node's oldest programs.
  std::vector<Process> processes_of(raft::NodeId node, std::size_t programs = SIZE_MAX) const;
  std::vector<Process> driver_of(raft::NodeId node) const;
  // Call it often while a debugger is attached to one of them.
  void attend_debugger(raft::NodeId node);
  void signal(raft::NodeId node, const Process& process, int number);
  // Lets the nodes run for this time, without the scenario. `node` may have new input.
  void let_run(raft::NodeId node, raft::Duration time);
  // Whether a fault has paused it.
  bool is_paused(raft::NodeId node, const Process& process) const;

 private:
  using Program = std::vector<Process>;
  std::vector<Program> programs_of(raft::NodeId node) const;

  cluster::Cluster& cluster_;
  cluster::SimulatedCluster* simulated_;  // null on processes
  const scenario::Scenario& scenario_;
  evidence::RunFolder folder_;
};

// The target of a link in the process's folder in /proc; empty if there is none.
std::string proc_link(pid_t process, const std::string& name);
// The text of a file in there.
std::string proc_text(pid_t process, const std::string& name);

}  // namespace inspect
