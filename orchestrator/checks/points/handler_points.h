// SPDX-License-Identifier: Apache-2.0
// Counts the cells of catalog/handlers.h that the messages to one node reach.
//
// A stalled connection delivers many messages at once, before the node has shown what it made of
// the first. Each counts in the state in which Figure 2 leaves the node after those before it.
//
// Example: n1 leads term 2, and gets an append and then a snapshot of term 3. The append reaches
// `append_entries.leader_newer`, and the snapshot only `install_snapshot.follower_same`.
#pragma once

#include "orchestrator/catalog/handlers.h"

namespace checks {

class HandlerPoints {
 public:
  struct State {
    std::uint64_t term = 0;
    raft::Role role = raft::Role::follower;

    friend bool operator==(const State&, const State&) = default;
  };

  // `shown` is the last state that the node has shown.
  void on_arrival(node::WireType type, std::uint64_t term, State shown, PointCounts& reached);
  // The node acts on its shown state, so it has ignored what should have changed that.
  void on_claim() { expected_ = shown_; }

 private:
  State shown_;
  State expected_;
};

}  // namespace checks
