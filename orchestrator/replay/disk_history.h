// SPDX-License-Identifier: Apache-2.0
// The effects of disk faults on each node, as far as verdicts depend on them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace replay {

class DiskHistory {
 public:
  struct Effect {
    std::string sentence;
    evidence::Where where;
  };

  void on_fault(const evidence::FaultEvent& event);

  // Whether a fault has given the node this reason to stop.
  bool excuses(raft::NodeId node, node::DiskExcuse excuse) const;
  // The node's last process has ended on a failing disk or on damaged files.
  bool is_stopped(raft::NodeId node) const { return of(node).stopped; }
  bool is_damaged(raft::NodeId node) const { return of(node).damaged; }

  // Why no Raft could have been expected to survive the damage so far; empty if it could.
  std::string fatal_damage(std::size_t members) const;
  // The first behaviour of the supervisor that Linux does not have, and that may explain a failure.
  const std::optional<Effect>& difference() const { return difference_; }
  // Whether a fault explains why a node finds its disk full.
  bool was_filled() const { return was_filled_; }
  // The latest harm to each node's disk, in the order of the nodes.
  std::vector<std::pair<raft::NodeId, Effect>> last_harms() const;

 private:
  struct Refusal {
    Effect effect;
    raft::Time at{};
    std::uint64_t round = 0;
  };
  struct Disk {
    bool disturbed = false;  // a call has failed or waited
    bool damaged = false;
    bool has_stale_loss = false;
    bool stopped = false;
    std::optional<Effect> harm;
    std::uint64_t harmed_in = 0;              // the round of `harm`
    std::uint64_t round = 0;                  // counts the ends of its processes
    std::map<std::string, Refusal> refusals;  // the first with each text
  };

  void on_report(const evidence::DiskEvent& event, evidence::Where where);
  void note_difference(const evidence::FaultEvent& event);
  const Disk& of(raft::NodeId node) const;

  std::map<raft::NodeId, Disk> disks_;
  std::string torn_;  // the first damage that looks like an incomplete write
  std::optional<Effect> difference_;
  bool was_filled_ = false;
};

}  // namespace replay
