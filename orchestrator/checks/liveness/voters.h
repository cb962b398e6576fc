// SPDX-License-Identifier: Apache-2.0
// Who the voters are, from the lists of members that the servers name. The committed configuration
// says so, and not a node's opinion of itself.
//
// n1 and n2 name the voters n1 n2 n3, while n3 is cut off, and still takes itself for a learner.
// Their list is committed. So if n1 dies and n3 returns, n2 and n3 are a majority: n3 owes its
// vote.
#pragma once

#include <map>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace checks {

class Voters {
 public:
  using NodeList = std::vector<raft::NodeId>;

  // `first` are the voters if nobody names any. Call on_named() in the order of time.
  Voters(NodeList first, bool may_change) : first_(std::move(first)), may_change_(may_change) {}
  void on_named(raft::NodeId node, const evidence::NamedMembers& members);

  // Empty if the node names none.
  NodeList named_by(raft::NodeId node) const;
  // During a change the nodes name different voters, and each list needs its majority. The nodes of
  // `damaged` have their say, but no vote.
  bool is_majority(const NodeList& nodes, const NodeList& damaged) const;

 private:
  struct Opinion {
    evidence::NamedMembers members;
    bool predates_commit = false;
  };
  bool is_named_by_majority_of(const NodeList& voters, const NodeList& list) const;
  NodeList voters_for(raft::NodeId node, const NodeList& healthy) const;

  NodeList first_;
  bool may_change_;
  std::map<raft::NodeId, Opinion> opinions_;
  NodeList newest_;
  NodeList committed_;
  NodeList committed_learners_;
  NodeList promoted_;  // by the last committed change
};

}  // namespace checks
