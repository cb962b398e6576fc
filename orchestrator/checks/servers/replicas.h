// SPDX-License-Identifier: Apache-2.0
// Compares the samples of servers' replicas: equal positions have equal content. The finish
// judges lag. A recovery starts a new history, whose positions are compared only with each other.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/workloads/analysis.h"

namespace checks::from_servers {

class ReplicaRecord final : public evidence::Observer {
 public:
  struct Sample : evidence::ReplicaSample {
    raft::NodeId node;
    raft::Time at{};
    evidence::Where where;
  };

  void on_node(const evidence::NodeEvent& event) override;
  void on_fault(const evidence::FaultEvent& event) override;

  bool has_samples() const { return !samples_.empty(); }
  // Whether the other nodes never started their servers.
  bool has_one_member() const { return has_samples() && servers_.size() == 1; }
  // Whether the run reached the finish, at which all replicas are due.
  bool has_converged() const { return converged_at_.has_value(); }
  // The servers that were up at the finish, and have never reported their replica.
  std::vector<raft::NodeId> silent_servers(const replay::Incidents& incidents) const;
  // When a sample last had a position that no earlier one had.
  raft::Time last_advance() const;
  // Why the comparisons would have missed a replica that a fault had damaged; empty if not.
  std::string gap_in_comparisons(const replay::Incidents& incidents) const;
  // The picture has a lane for each node, and its shapes have lines of that node's log.
  workloads::Analysis compare(const replay::Incidents& incidents) const;

 private:
  // Its files may then have bytes that its server would reject.
  bool is_of_damaged_files(const Sample& sample) const;
  std::set<raft::NodeId> compared_after_faults(const replay::Incidents& incidents) const;
  std::vector<raft::NodeId> servers_without_samples() const;
  // The replicas that did not catch up during the finish. No client may have noticed that.
  std::string describe_final_lag() const;

  std::set<raft::NodeId> servers_;  // the nodes on which a server has run
  std::vector<Sample> samples_;
  std::map<raft::NodeId, raft::Time> damaged_at_;  // first
  std::optional<raft::Time> converged_at_;
};

}  // namespace checks::from_servers
