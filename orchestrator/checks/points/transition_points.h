// SPDX-License-Identifier: Apache-2.0
// The coverage points of a Raft that logs its transitions with their causes. A message that changes
// nothing leaves no transition, so the points about late messages come from the network's lines.
//
// Example: a follower logs `vote_denied` with the reason `voted_for_other`, and the candidate's log
// is up to date. That reaches vote_second_candidate, and vote_after_restart if the follower cast
// its vote in an earlier incarnation.
#pragma once

#include <map>
#include <set>
#include <tuple>

#include "orchestrator/checks/points/role_history.h"
#include "orchestrator/replay/replay.h"

namespace checks {

class TransitionPoints {
 public:
  void on_node(const evidence::NodeEvent& event, const replay::Replay& run, RoleHistory& roles,
               PointCounts& reached);
  void on_message(const evidence::MessageEvent& message, raft::Time at, RoleHistory& roles);

  // Of a node, before its current line.
  struct Node {
    raft::Index last_index;
    raft::Term last_term;
    raft::Index commit_index;
    RoleHistory::State state;
    raft::Term yielded_to;       // as a candidate
    std::uint32_t voted_in = 0;  // the incarnation
    std::set<Point> if_it_times_out;
    std::map<raft::NodeId, raft::Index> match;  // as a leader
    std::vector<raft::NodeId> first_voters;
  };

 private:
  using Link =
      std::tuple<raft::NodeId, std::uint32_t, raft::NodeId>;  // with the sender's incarnation

  replay::ByNode<Node> nodes_;
  std::map<Link, std::map<std::uint64_t, raft::Time>> newest_appends_;  // by number: its arrival
  std::map<std::pair<Link, std::uint64_t>, raft::Time> kept_;  // since when, by the network
};

}  // namespace checks
