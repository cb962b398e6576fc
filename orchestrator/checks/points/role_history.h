// SPDX-License-Identifier: Apache-2.0
// The coverage points that relate a line of the clients or of the network to the role that a node
// had at that time. The files are read in any order, so such a line waits until the nodes' have
// caught up.
//
// Example: n1 leads term 2 until 5 s, and n2 leads term 3 from 4 s. A read that is sent to n1 at
// 4.5 s reaches read_deposed_leader. One at 4.995 s does not: n1 may have resigned when it arrives.
#pragma once

#include <deque>
#include <map>
#include <vector>

#include "orchestrator/checks/points/handler_points.h"
#include "raft/types.h"

namespace checks {

class RoleHistory {
 public:
  struct State {
    raft::Time since{};
    std::uint64_t term = 0;
    raft::Role role = raft::Role::follower;
    bool has_committed = false;  // as the leader of this term
  };

  void note(raft::NodeId node, State state);
  // The line may come before or after those of the node's last moments.
  void on_exit(raft::NodeId node, raft::Time at);
  State latest(raft::NodeId node) const { return state_at(node, raft::Time::max()); }

  // `written` is the start of the key's newest acknowledged write. A stale answer would miss it.
  void on_read(raft::NodeId node, raft::Time at, raft::Time written) {
    reads_.push_back({node, written, at});
  }
  // The network has kept a vote for this candidate from one time until the other.
  void on_late_vote(raft::NodeId node, raft::Time from, raft::Time until) {
    votes_.push_back({node, from, until});
  }
  void on_log_grown(raft::NodeId node, raft::Time at);
  // An append has arrived at `until`, and the first that has overtaken it at `from`.
  void on_late_append(raft::NodeId node, raft::Time from, raft::Time until) {
    appends_.push_back({node, from, until});
  }
  // The network's lines have no terms, so a message has the one of its sender.
  struct Arrival {
    node::WireType type{};
    raft::NodeId src;
    raft::NodeId dst;
    raft::Time sent{};
    raft::Time arrived{};
  };
  void on_arrival(const Arrival& arrival) { arrivals_.push_back(arrival); }
  // The nodes' lines are known up to this time.
  void settle(raft::Time known, PointCounts& reached);

 private:
  struct Span {
    raft::NodeId node;
    raft::Time from{};
    raft::Time until{};
  };

  State state_at(raft::NodeId node, raft::Time at) const;
  bool has_exited(raft::NodeId node, raft::Time from, raft::Time until) const;
  void judge_read(const Span& read, PointCounts& reached) const;

  std::map<raft::NodeId, std::deque<State>> states_;
  std::map<raft::NodeId, std::deque<raft::Time>> exits_;
  std::map<raft::NodeId, std::deque<raft::Time>> growths_;
  std::vector<Span> reads_;
  std::vector<Span> votes_;
  std::vector<Span> appends_;
  std::deque<Arrival> arrivals_;
  std::map<raft::NodeId, HandlerPoints> handlers_;
};

}  // namespace checks
