// SPDX-License-Identifier: Apache-2.0
// Counts the coverage points (catalog/points.h) that a run reaches. A server shows them in its
// messages, and squall's own Raft in its transitions.
//
// Example: n2 has acknowledged entry 7 of term 3, and has restarted since. n1 asks for its vote in
// term 4, with a log that ends at entry 9 of term 2, and n2 denies it. That reaches
// `log.longer_but_older`. Had n2 just heard a leader, and ignored n1, no log would have been
// compared.
//
// A point can only turn a pass into `unknown`, so it may rely on the most likely state of a server.
#pragma once

#include <map>
#include <optional>

#include "orchestrator/checks/points/follower_points.h"
#include "orchestrator/checks/points/handler_points.h"
#include "orchestrator/checks/points/role_history.h"
#include "orchestrator/checks/points/transition_points.h"
#include "orchestrator/checks/points/voter_points.h"
#include "orchestrator/policy/verdict.h"
#include "orchestrator/replay/replay.h"

namespace checks {

class ReachedPoints {
 public:
  // `run` must receive each event first.
  explicit ReachedPoints(const replay::Replay& run) : run_(run) {}

  void on_node(const evidence::NodeEvent& event);
  void on_fault(const evidence::FaultEvent& event);
  void on_operation(const evidence::Operation& operation);
  void on_network(const evidence::NetworkEvent& event);
  void on_caught_up() { settle(run_.now()); }
  // Call it after the last event.
  const PointCounts& finish();

  // Whether the run has reached the points that its scenario names. Nothing if it names none, or if
  // its kind shows neither messages nor transitions.
  std::optional<CheckResult> result_for(const std::vector<std::string>& named) const;

 private:
  struct Group {
    std::map<raft::NodeId, VoterPoints> voters;
    std::map<raft::NodeId, FollowerPoints> followers;
    std::map<raft::NodeId, HandlerPoints> handlers;
    RoleHistory roles;
  };

  void on_step(const replay::wire::Step& step);
  void on_members(const evidence::NodeEvent& event, const evidence::NamedMembers& named);
  void count_cell(const replay::wire::Step& step, Group& group);
  void settle(raft::Time until);

  const replay::Replay& run_;
  PointCounts reached_;
  std::map<std::string, raft::Time> invoked_;  // by client: its latest write
  std::map<std::string, raft::Time> written_;  // by key: the start of its newest acknowledged write
  std::map<const replay::wire::Cluster*, Group> groups_;  // null: squall's own Raft
  TransitionPoints transitions_;
  std::vector<evidence::NamedMembers> named_members_;  // each list once
  bool keeps_calls_open_ = false;  // the servers close no connection while they wait for a reply
};

}  // namespace checks
