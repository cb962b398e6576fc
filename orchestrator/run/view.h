// SPDX-License-Identifier: Apache-2.0
// The cluster as the interpreter knows it: the nodes' own reports, and the actions taken on them.
// The view assumes nothing. n1 is the leader because n1 reported that it leads.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/protocol/protocol.h"
#include "orchestrator/run/conditions/event_counts.h"
#include "orchestrator/run/group_leaders.h"
#include "orchestrator/scenario/scenario.h"
#include "proxy/rule.h"
#include "proxy/sums.h"

namespace run {

struct NodeView {
  bool up = false;      // the process was started and has not exited
  bool ready = false;   // the process has reported that it is ready
  bool ending = false;  // the process was killed, and its exit has not been reported yet
  std::uint32_t incarnation = 0;
  node::DiskExcuse stopped_by = node::DiskExcuse::none;  // the disk, while the node is down
  bool disk_halted = false;                              // at the point that was ordered last
  bool met_disk_error = false;                           // an injected one, in this incarnation
  std::optional<node::Status> status;                    // the latest status of this incarnation
  std::optional<node::Status> answer;         // the latest status sent in reply to a status request
  raft::Index applied;                        // the highest index that any incarnation has applied
  std::deque<raft::Time> acknowledgements;    // arrival times of the last `ok` replies, ascending
  std::map<raft::Term, raft::NodeId> votes;   // as reported
  std::map<std::string, std::string> values;  // by key, as last reported

  std::optional<raft::Time> snapshot_chunk_at;  // when a server last reported that one arrived
  std::optional<raft::Time> slow_answer_at;     // to its leader, while its timers were frozen
};

bool contains(const std::vector<raft::NodeId>& nodes, raft::NodeId node);

class ClusterView {
 public:
  ClusterView(unsigned nodes, raft::Configuration first)
      : nodes_(nodes), configuration_(std::move(first)) {
    for (raft::NodeId node{1}; node.value <= nodes; ++node)
      all_.push_back(node);
  }

  unsigned size() const { return static_cast<unsigned>(nodes_.size()); }
  const NodeView& at(raft::NodeId node) const { return nodes_.at(node.value - 1); }
  const std::vector<raft::NodeId>& all() const { return all_; }

  void on_started(raft::NodeId node, std::uint32_t incarnation);
  void on_ready(raft::NodeId node);
  void on_killed(raft::NodeId node) { of(node).ending = true; }
  void on_exited(raft::NodeId node);
  void set_stopped_by(raft::NodeId node, node::DiskExcuse why) { of(node).stopped_by = why; }
  void set_disk_halted(raft::NodeId node, bool halted) { of(node).disk_halted = halted; }
  void on_disk_error(raft::NodeId node) { of(node).met_disk_error = true; }
  void on_snapshot_chunk(raft::NodeId node, raft::Time now) { of(node).snapshot_chunk_at = now; }
  void on_slow_answer(raft::NodeId node, raft::Time now) { of(node).slow_answer_at = now; }
  // A server has done what a frozen timer would have kept it from doing.
  void on_frozen_timer_fired() { has_frozen_timer_fired_ = true; }
  bool has_frozen_timer_fired() const { return has_frozen_timer_fired_; }
  // A follower whose timers are frozen has owed its leader an answer since then.
  void on_held_answer(raft::Time since, raft::Time now);
  // For how long any follower has done so. squall's slow clocks may have caused all of that time.
  raft::Duration held_since(raft::Time from) const;
  // Returns true if the status reports the first leader of a term.
  bool on_status(const node::Status& status);
  // The part of on_status() that concerns the members.
  void on_configuration(const node::Status& status);
  void on_acknowledged(raft::NodeId node, raft::Time now);
  // The proxy has seen the message of this watch.
  void on_seen(std::uint64_t watch) { seen_.insert(watch); }
  bool has_seen(std::uint64_t watch) const { return seen_.contains(watch); }
  // Message counts per type and outcome; nullopt while the proxy's answer is pending.
  void set_network_totals(std::optional<proxy::Sums> totals) {
    network_totals_ = std::move(totals);
  }

  // The latest configuration known to be committed, and its log index.
  const raft::Configuration& configuration() const { return configuration_; }
  raft::Index configuration_index() const { return configuration_index_; }
  // False if the nodes do not report their configuration, so that no change can be observed.
  bool sees_members() const { return sees_members_; }
  void set_sees_members(bool sees) { sees_members_ = sees; }

  // Marks nodes as isolated by the fault `id`, until heal(id).
  void isolate(const std::string& id, std::vector<raft::NodeId> nodes);
  // The fault `id` cuts these links, until heal(id). While some nodes can exchange messages with a
  // majority of the voters, those that cannot are isolated, too.
  void cut(const std::string& id, std::vector<proxy::Link> links);
  void heal(const std::string& id);
  bool is_isolated(raft::NodeId node) const;

  // The process is up, and it is not about to exit.
  bool is_running(raft::NodeId node) const { return at(node).up && !at(node).ending; }
  // The node has refused its damaged files, so the cluster goes on without it.
  bool is_given_up(raft::NodeId node) const {
    return at(node).stopped_by == node::DiskExcuse::damage;
  }
  // Connected means up and not isolated, as in the 6.5840 lab.
  bool is_connected(raft::NodeId node) const { return at(node).up && !is_isolated(node); }
  // Whether the connected nodes are a quorum of the latest committed configuration.
  bool has_quorum() const;
  std::vector<raft::NodeId> connected() const;
  std::vector<raft::NodeId> connected(std::vector<raft::NodeId> among) const;

  // The leader of the highest term among the connected nodes.
  std::optional<raft::NodeId> leader() const;
  // The node at which to aim a fault for the leader: leader(), or the first connected suspect.
  std::optional<raft::NodeId> presumed_leader() const;
  // For kinds that report no roles: all nodes, the most likely leader first.
  void set_suspects(std::vector<raft::NodeId> nodes) { suspects_ = std::move(nodes); }
  bool has_suspects() const { return !suspects_.empty(); }
  // All running nodes that report to lead. One may be isolated and not know of its successor.
  std::vector<raft::NodeId> leading() const;
  // The first node that reported to be a candidate of this term, or its leader.
  std::optional<raft::NodeId> first_candidate(raft::Term term) const;
  // The first reported leader of each term.
  const std::map<raft::Term, raft::NodeId>& leaders() const { return leaders_; }
  // Set when two nodes report to lead the same term. That breaks election safety: "at most one
  // leader can be elected in a given term" (Figure 3).
  const std::optional<std::string>& two_leaders() const { return two_leaders_; }

  // The highest term that any node has reported.
  raft::Term term() const { return term_; }
  // The highest commit index that any node has reported.
  raft::Index commit_index() const { return commit_index_; }
  GroupLeaders& groups() { return groups_; }
  const GroupLeaders& groups() const { return groups_; }
  EventCounts& events() { return events_; }
  const EventCounts& events() const { return events_; }
  // The number of nodes that have applied this index, including nodes that are down.
  unsigned applied_by(raft::Index index) const;
  // Counts a million at most.
  std::size_t acknowledged_since(raft::NodeId node, raft::Time from) const;
  const std::optional<proxy::Sums>& network_totals() const { return network_totals_; }

 private:
  void update_outside();
  NodeView& of(raft::NodeId node) { return nodes_.at(node.value - 1); }

  std::vector<NodeView> nodes_;  // n1 first
  std::vector<raft::NodeId> all_;
  std::vector<raft::NodeId> suspects_;
  raft::Configuration configuration_;
  raft::Index configuration_index_;
  bool sees_members_ = true;
  std::map<std::string, std::vector<raft::NodeId>> isolated_;  // by fault id
  std::map<std::string, std::vector<proxy::Link>> cut_;        // by fault id
  std::vector<raft::NodeId> outside_;                          // isolated by all of cut_ together
  raft::Term term_;
  raft::Index commit_index_;
  EventCounts events_;
  GroupLeaders groups_;
  std::map<raft::Term, raft::NodeId> leaders_;
  std::map<raft::Term, raft::NodeId> candidates_;
  std::optional<std::string> two_leaders_;
  std::set<std::uint64_t> seen_;
  std::vector<std::pair<raft::Time, raft::Time>> held_answers_;  // sorted, and without overlaps
  std::optional<proxy::Sums> network_totals_;
  bool has_frozen_timer_fired_ = false;
};

}  // namespace run
