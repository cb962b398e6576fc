// SPDX-License-Identifier: Apache-2.0
// Decides from a server's own messages that a poll of its status would show nothing new. Such polls
// would take much of the CPU time of an idle cluster.
//
// A leader that still replicates has not resigned, and a follower that still answers it knows no
// other. Silence confirms nothing, so a server that stops doing either is polled at once.
#pragma once

#include <utility>

#include "node/protocol/wire_message.h"

namespace node {

class SteadyRole {
 public:
  // A server applies a change some time after its messages, and its driver may have a cache.
  static constexpr unsigned kPollsAfterChange = 8;
  // The checks compare what drivers report, and want a member list with each sample of a replica.
  static constexpr unsigned kMaxSkippedPolls = 4;

  explicit SteadyRole(raft::NodeId self) : self_(self) {}

  void on_message(const WireMessage& message, raft::NodeId peer, bool is_sent);
  // Call it whenever a poll is due, with the leader that the driver has last named.
  bool skips_poll(raft::NodeId named);

 private:
  raft::NodeId self_;
  std::pair<raft::NodeId, std::uint64_t> leader_{};  // with its term
  bool is_confirmed_ = false;                        // since the last poll was due
  unsigned polls_owed_ = 0;
  unsigned skipped_ = 0;
};

}  // namespace node
