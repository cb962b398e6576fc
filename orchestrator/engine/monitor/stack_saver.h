// SPDX-License-Identifier: Apache-2.0
// Saves the stacks of all nodes if a run fails liveness or convergence. The verdict comes only
// after the nodes have stopped, so this forecasts it. Nothing here changes or loses the verdict.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "orchestrator/run/runner.h"

namespace engine {

class StackSaver {
 public:
  StackSaver(cluster::Cluster& cluster, const scenario::Scenario& scenario,
             evidence::RunFolder folder, bool is_simulated)
      : cluster_(cluster),
        scenario_(scenario),
        folder_(std::move(folder)),
        is_simulated_(is_simulated) {}

  void on_event(const run::RunEvent& event, raft::Duration since_start);
  void on_progress(raft::Duration since_start);
  // The names of the checks that have failed so far.
  void on_failed(const std::vector<std::string>& checks);
  // Call it when the run has ended.
  void save_if_stuck();

 private:
  bool needs_forecast() const;
  void save();
  std::string stacks_of_stopping(raft::NodeId node, raft::Duration now);

  cluster::Cluster& cluster_;
  const scenario::Scenario& scenario_;
  const evidence::RunFolder folder_;
  const bool is_simulated_;
  // A server that hangs in its shutdown is killed, so its stacks are taken shortly before that.
  std::map<raft::NodeId, raft::Duration> inspect_at_;
  std::map<raft::NodeId, std::string> stopping_;
  std::map<raft::NodeId, std::string> hung_;
  bool has_not_converged_ = false;
  bool has_failed_ = false;
  raft::Duration ended_at_{};
};

// A line for the terminal if the folder has stacks, else nothing.
std::string saved_stacks_text(const evidence::RunFolder& folder);

}  // namespace engine
