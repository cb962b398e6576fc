// SPDX-License-Identifier: Apache-2.0
// Compares the members that the servers name: throughout a run, and at its end.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "orchestrator/policy/violation.h"
#include "orchestrator/replay/replay.h"

namespace checks::from_servers {

class MemberLists {
 public:
  void on_node(const evidence::NodeEvent& event);

  // Two servers named different members while their replicas passed the same positions.
  std::optional<Violation> difference_in_step(const replay::Incidents& incidents);

 private:
  using List = replay::Incidents::Report<evidence::NamedMembers>;
  struct Sample {
    raft::Time at{};
    raft::NodeId node;
    std::uint64_t position = 0;
    std::optional<std::size_t> list{};  // in `lists_`, if the server has just confirmed it
  };

  std::vector<List> lists_;
  std::map<raft::NodeId, std::size_t> latest_;
  std::vector<Sample> samples_;
};

// Among the nodes that have answered the final reads of a run that ended then.
std::optional<Violation> final_difference_of_members(const replay::Replay& run,
                                                     const std::set<raft::NodeId>& answering,
                                                     raft::Time ended_at);

}  // namespace checks::from_servers
