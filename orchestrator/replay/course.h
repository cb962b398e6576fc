// SPDX-License-Identifier: Apache-2.0
// The changes that decide which node could lead, and when: the faults, and the nodes' roles,
// configurations and votes. The files of a run are read in any order, so the course is complete
// only when all evidence has been read. Then Surroundings (surroundings.h) follows it in the order
// of its times.
#pragma once

#include <algorithm>
#include <deque>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "orchestrator/evidence/events.h"
#include "orchestrator/replay/by_node.h"
#include "orchestrator/replay/node_configuration.h"

namespace replay {

struct Leads {
  raft::NodeId node;
  raft::Term term;
  bool leads = false;
};
// The node uses this configuration.
struct Uses {
  raft::NodeId node;
  raft::Index index;
  evidence::Configuration configuration;
  bool campaigns = false;  // the node starts elections
};
// The node knows that this configuration is committed.
struct KnowsCommitted {
  raft::Index index;
  evidence::Configuration configuration;
};
// The node's election timer ran out.
struct Asks {
  raft::NodeId node;
};
struct Votes {
  raft::NodeId voter;
  raft::NodeId candidate;
  bool pre_vote = false;
  std::string denied;  // the reason; empty: granted
  raft::Term term{};   // of the voter
};

struct Change {
  raft::Time at{};
  evidence::Where where;
  std::variant<const evidence::FaultEvent*, Leads, Uses, KnowsCommitted, Asks, Votes> detail;
};

// The settings that elections depend on. If nodes differ: the shortest and the longest time, and
// the features that all of them have.
struct ElectionSettings {
  raft::Duration shortest_timeout = raft::Duration::max();
  raft::Duration longest_timeout{};
  raft::Duration heartbeat_interval{};
  bool pre_vote = true;
  bool check_quorum = true;
  bool leader_stickiness = true;
  raft::Duration least_spread_of_two = raft::Duration::max();  // of any two nodes

  // How far the election timeouts of two nodes may differ. Equal ones can split the votes for ever.
  raft::Duration spread() const {
    if (least_spread_of_two < heartbeat_interval) return least_spread_of_two;
    return longest_timeout - std::min(shortest_timeout, longest_timeout);
  }
};

class Course {
 public:
  void on_fault(const evidence::FaultEvent& event);
  // Call it after `configuration` has processed the line.
  void on_node(const evidence::NodeEvent& event, const NodeConfiguration& configuration);

  const ElectionSettings& settings() const { return settings_; }
  // Whether the nodes log each timeout and each denied vote.
  bool is_complete() const { return complete_; }
  // In the order of their times. Valid until the next event.
  std::vector<const Change*> changes() const;

 private:
  struct Server {
    bool leads = false;
    raft::Index commit;
    Uses uses;
    raft::Index committed;  // index of the latest configuration that it knows to be committed
    bool knows_committed = false;
    raft::Term stood_in;  // the latest term in which it was a candidate
  };
  void add(const evidence::NodeEvent& event, decltype(Change::detail) detail) {
    changes_.push_back({event.at, event.where, std::move(detail)});
  }
  void on_configuration(const evidence::NodeEvent& event, const NodeConfiguration& configuration,
                        Server& server);

  void note_timeouts(raft::NodeId node, const evidence::Started& started);
  void note_candidacy(const evidence::NodeEvent& event, Server& server);

  bool complete_ = true;
  ElectionSettings settings_;
  std::set<std::tuple<raft::NodeId, raft::Duration, raft::Duration>> timeouts_;  // from, to
  std::deque<evidence::FaultEvent> faults_;
  std::deque<Change> changes_;
  ByNode<Server> servers_;
};

}  // namespace replay
