// SPDX-License-Identifier: Apache-2.0
// A follower whose timers are frozen must not campaign, but must still vote. On a server the fault
// only slows the clock down. So the requests of a frozen follower that hears no leader are lost.
// And the slow clock prolongs the lease during which a server ignores candidates: once it has
// ignored one, its clock runs at the usual rate until it takes up a request or times out.
// The slow clock also delays an answer that waits for a timer, perhaps beyond the leader's
// patience.
//
// A server with leases keeps its clock, so its requests are lost from the start. Its timers still
// fire, and may take the run away from what the scenario describes. The view is told of that.
#pragma once

#include <map>
#include <optional>

#include "node/protocol/protocol.h"

namespace run {

class RunContext;

class FrozenVoters {
 public:
  void on_message(raft::NodeId node, const node::WireSeen& seen, RunContext& context);
  // Call it after the steps have had their turn.
  void update(RunContext& context);

 private:
  struct Voter {
    raft::Time heard_at{};                   // its leader
    std::optional<raft::Time> owes_since{};  // an answer to it
    raft::Index offered{};                   // the last entry of its latest request
    raft::Time answered_at{};
    bool may_hold_lease = true;
    unsigned requests = 0;  // since it last heard a leader or took one up
    bool is_muted = false;
    bool is_heir = false;  // of a transfer, whose campaign needs no timer
  };

  bool has_clocks(const RunContext& context);
  void on_message_without_clock(raft::NodeId node, const node::WireSeen& seen, RunContext& context);
  void update_without_clock(RunContext& context);

  std::map<raft::NodeId, Voter> voters_;
  std::optional<bool> has_clocks_;  // that squall may slow down
};

}  // namespace run
