// SPDX-License-Identifier: Apache-2.0
// Since when the cluster has had no leader, and why nobody was elected. A leader that can't
// exchange messages with a quorum does not count.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "orchestrator/replay/surroundings.h"

namespace checks {

inline constexpr const char* kSteadyLeaderRule =
    "Liveness (section 5.6): Raft will be able to elect and maintain a steady leader as long as "
    "the system satisfies the timing requirement.";

class Leaderless {
 public:
  // The state at a time of a run whose evidence has been read.
  static Leaderless at(const replay::Course& course, raft::Time time);

  // Call it after each change of the surroundings.
  void on_change(const replay::Surroundings& now, const replay::Change& change);

  // False while a node leads.
  bool holds() const { return !has_leader_; }
  raft::Time since() const { return since_; }
  // Who asked for votes since then, and how the others answered last: "n1 asked for votes 14 times:
  // n2 denied (its own log is more up-to-date), n3 did not answer. n2 did not ask." `nodes` are
  // those that should have elected a leader.
  std::string why(const std::vector<raft::NodeId>& nodes) const;
  // The line that ended the last leadership, and the first one that denied a vote since.
  std::vector<evidence::Where> lines() const { return {lost_, denied_}; }

 private:
  bool complete_ = true;  // see Course::is_complete()
  struct Campaign {
    std::uint64_t times = 0;
    std::map<raft::NodeId, std::string> answers;  // by voter: the reason to deny; empty: granted
  };

  bool has_leader_ = false;
  raft::Time since_{};
  evidence::Where lost_;
  evidence::Where denied_;
  std::map<raft::NodeId, Campaign> campaigns_;
};

}  // namespace checks
