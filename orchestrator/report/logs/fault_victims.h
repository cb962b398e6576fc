// SPDX-License-Identifier: Apache-2.0
// Says whom an event of faults.jsonl concerns, so that a timeline can choose it by node and role.
#pragma once

#include <map>
#include <set>
#include <string>

#include "orchestrator/evidence/events.h"

namespace report {

class FaultVictims {
 public:
  using Nodes = std::set<raft::NodeId>;

  // Ask about an event before passing it to these.
  void on_node(const evidence::NodeEvent& event);
  void on_fault(const evidence::FaultEvent& event);

  // Its targets, and the ends of the links that it acts on. Empty if it is about no node.
  Nodes of(const evidence::FaultEvent& event) const;
  // Whether it ends a node that leads, or begins a fault that is aimed at one.
  bool strikes_leader(const evidence::FaultEvent& event) const;

 private:
  Nodes of(const evidence::FaultStarted& fault) const;

  Nodes all_;
  Nodes leaders_;
  std::map<std::string, Nodes> by_id_;  // of the faults that have not ended
};

}  // namespace report
