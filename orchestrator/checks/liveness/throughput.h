// SPDX-License-Identifier: Apache-2.0
// Whether the cluster ends its run much slower than it has been. The measure is the time that it
// spends on a write: the time in which clients wait, divided by the writes that they get done. More
// load raises the latency, but not this time.
//
// Example: writes took 2 ms in the best half second. After the faults have healed, each of at
// least three half seconds up to the finish spends 50 ms on a write. That is over 20 times as
// long, and a collapse. One half second with 30 ms among them refutes it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "orchestrator/evidence/events.h"

namespace checks {

class Throughput {
 public:
  struct Collapse {
    raft::Time from{};
    raft::Time to{};
    std::uint64_t done = 0;  // writes
    raft::Duration busy{};
    raft::Duration earlier_latency{};
    evidence::Where where;
  };

  void on_fault(const evidence::FaultEvent& event);
  void on_node(const evidence::NodeEvent& event);
  void on_operation(const evidence::Operation& operation);

  // Of the periods well before the last election, collapse() needs only the fastest.
  void forget_old_periods();

  // Judges the time up to the finish. It begins `recovery` after `healed`, and after the last
  // election, transfer or membership change.
  std::optional<Collapse> collapse(raft::Time healed, raft::Duration recovery) const;

 private:
  struct Invocation {
    raft::Time at{};
    raft::NodeId node;
  };
  // The writes that were invoked in half a second.
  struct Period {
    std::uint64_t done = 0;
    raft::Duration latencies{};
    raft::Duration busy{};
    evidence::Where last;
  };

  std::optional<raft::Duration> best_latency_before(raft::Time end) const;

  std::map<std::string, Invocation> invoked_;  // by client
  std::map<raft::Time, Period> periods_;       // by start time
  raft::Time last_end_{};
  raft::Time leader_changed_{};
  raft::Time members_changed_{};
  raft::Time sole_voter_until_{};
  raft::Time finishing_{};
};

}  // namespace checks
