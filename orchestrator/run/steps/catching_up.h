// SPDX-License-Identifier: Apache-2.0
// Whether the members still came closer to the same state when the time to converge was over. If n3
// receives a snapshot in parts of one byte, the scenario gave it too little time; that is no fault
// of the system.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "orchestrator/run/run_context.h"

namespace run {

class CatchingUp {
 public:
  explicit CatchingUp(raft::Time deadline) : from_(deadline - kWindow) {}

  // Call it each time when the members have reported their status.
  void look(RunContext& context);
  // Call it at each event while the probe waits for its commit.
  void look_at_leader(const RunContext& context);
  // Shortly before the deadline, the last member applied entries, a member got further with a
  // snapshot, or the leader committed a part of the entries before the probe.
  bool seen() const;

 private:
  static constexpr raft::Duration kWindow{2'000'000};
  static constexpr raft::Duration kInterval{500'000};  // between two questions to the proxy

  struct State {
    raft::Index applied;               // by all members
    std::uint64_t parts_of_snapshots;  // that were delivered
  };
  struct Receiver {
    std::uint64_t bytes = 0;
    bool has_gained = false;
    unsigned restarts = 0;
  };

  void look_at_receivers(const ClusterView& view);

  raft::Time from_;
  raft::Time next_question_{};
  std::optional<State> first_;
  State last_{};
  std::map<raft::NodeId, Receiver> receivers_;
  bool counts_deliveries_ = false;        // some member does not say how much it has received
  std::optional<raft::Index> committed_;  // at the first look in the window
  bool has_backlog_ = false;
};

}  // namespace run
