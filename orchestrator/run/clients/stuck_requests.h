// SPDX-License-Identifier: Apache-2.0
// Finds the time that a request has waited at a node which a fault had set aside, while the rest of
// the cluster could have served it. That wait is latency, but it proves no outage.
//
//   n3 follows and is paused. A read waits there for 1 s, and then n1 answers it     stuck for 1 s
//   n1 leads and is paused. A write waits there for 1 s, and then n2 answers it      not stuck
#pragma once

#include <map>
#include <optional>
#include <string>
#include <unordered_map>

#include "orchestrator/evidence/run_events.h"
#include "orchestrator/replay/incidents.h"

namespace run {

class RunContext;

class StuckRequests {
 public:
  // Call it whenever a fault begins or ends, or the leader changes.
  void look(const RunContext& run);
  void on_attempt(const std::string& client, raft::NodeId node, raft::Time now);
  // Sets `stuck_until` in the outcome of an operation that was stuck from its start.
  void on_history(evidence::Operation& event);
  // What the outcome of the client's open operation would say now.
  std::optional<raft::Time> stuck_until(const std::string& client, raft::Time now) const;

 private:
  struct Open {
    raft::Time invoked{};
    raft::Time stuck_until{};
    raft::NodeId node{};  // of the latest attempt
    raft::Time sent{};
  };

  void end_attempt(Open& open, raft::Time now) const;

  std::map<raft::NodeId, replay::Interval> aside_;  // the latest such time of each node
  std::unordered_map<std::string, Open> open_;      // by client
};

}  // namespace run
