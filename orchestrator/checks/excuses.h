// SPDX-License-Identifier: Apache-2.0
// The events of a run after which the kind's promises allow it to lose acknowledged writes. A loss
// may show long after such an event: a node that has forgotten a write can win a later election.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/protocol/promises.h"
#include "orchestrator/evidence/events.h"

namespace checks {

class Excuses {
 public:
  struct Excuse {
    raft::Time at{};
    std::string what;  // "the power loss of n2"
    evidence::Where where;
  };

  // Pass it every event of these two types.
  void on_fault(const evidence::FaultEvent& event);
  void on_node(const evidence::NodeEvent& event);

  const node::Promises& promises() const { return promises_; }
  bool allows_losses() const {
    return !promises_.survives_power_loss || !promises_.survives_failover;
  }
  // Earliest first. Empty if the kind promises to survive all that has happened so far.
  const std::vector<Excuse>& all() const { return all_; }
  std::optional<Excuse> first() const {
    return all_.empty() ? std::nullopt : std::optional(all_.front());
  }
  // Until then, the run must keep every acknowledged write. A failover is noticed up to an
  // election timeout after it.
  raft::Time strict_until(raft::Duration election_timeout) const;
  // The finish reads its probe again and again, until a node that may lag has caught up.
  bool is_wait_for_probe(const evidence::Operation& operation) const;
  // The beginning of the run, for times in messages.
  raft::Time start() const { return start_; }

 private:
  void add(Excuse excuse);

  node::Promises promises_;
  raft::Time start_{};
  std::optional<raft::Time> first_step_;
  raft::NodeId leader_;
  bool knows_leader_ = false;
  std::vector<Excuse> faults_;  // that become excuses if a failover follows
  std::vector<Excuse> all_;
};

}  // namespace checks
