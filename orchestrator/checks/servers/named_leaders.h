// SPDX-License-Identifier: Apache-2.0
// Election Safety from the leader and the term that a server reports together. Servers are polled,
// so a leader that lasts only a moment may go unseen.
#pragma once

#include "orchestrator/policy/violation.h"
#include "orchestrator/replay/incidents.h"

namespace checks::from_servers {

class NamedLeaders {
 public:
  void on_node(const evidence::NodeEvent& event) {
    if (const auto* named = std::get_if<evidence::NamedLeader>(&event.detail))
      reports_.push_back({*named, event.node, event.at, event.where});
  }
  Findings findings(const replay::Incidents& incidents);

 private:
  struct Report : evidence::NamedLeader {
    raft::NodeId by;
    raft::Time at{};
    evidence::Where where;
  };

  static Violation conflict(const Report& earlier, const Report& later,
                            const replay::Incidents& incidents);

  std::vector<Report> reports_;
};

}  // namespace checks::from_servers
