// SPDX-License-Identifier: Apache-2.0
// Explains why a node heard nothing from another: the network lost or holds the messages, or their
// sender was down or held up.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "orchestrator/evidence/events.h"

namespace report {

class Silence {
 public:
  void on_fault(const evidence::FaultEvent& event);
  // Counts the messages of leaders, which keep their followers from an election.
  void on_node(const evidence::NodeEvent& event);
  void on_message(const evidence::MessageEvent& message);

  // "4 messages lost by partition 'cut'", "n2 is down". Counts the messages since the last one that
  // `dst` received. Empty if nothing explains the silence.
  std::string between(raft::NodeId src, raft::NodeId dst) const;

  // The fault with this id as people know it, "partition 'cut'"; empty for an empty id.
  std::string fault_name(const std::string& id) const;

 private:
  struct Fault {
    std::string kind;
    std::vector<raft::NodeId> targets;
    bool holds_up = false;
  };
  struct Counts {
    std::set<std::uint64_t> damaged;            // messages whose delivery ends no silence
    std::map<std::string, std::uint64_t> lost;  // by cause
    std::map<std::string, std::uint64_t> held;  // by rule
  };
  std::map<std::string, Fault> faults_;  // that last, by id
  std::set<raft::NodeId> down_;
  std::map<std::pair<raft::NodeId, raft::NodeId>, Counts> links_;
};

}  // namespace report
