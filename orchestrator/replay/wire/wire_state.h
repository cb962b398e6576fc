// SPDX-License-Identifier: Apache-2.0
// The state of unmodified servers, as far as their Raft messages show it.
//
// The problem. Figure 2 speaks of a server's term, vote, log and commit index, and an unmodified
// server reports none of them. squall sees only its messages and its fsyncs, and sees the messages
// at the wrong time: a server may read one long after it has arrived, and one may leave long after
// the server wrote it.
//
// The approach. Keep two bounds in place of the state. A server can know at most what has reached
// it, and has promised at least what it has sent. A rule (checks/wire/) fails only if no state
// between the bounds obeys it. Say that n1 announces commit index 7. If acknowledgements of 7 from
// a majority have reached n1, it passes, whether or not it has read them. If they have not, and no
// earlier leader can have committed 7, then no delay explains the announcement.
//
// A server's bounds come from its own file alone, whose lines are in order. Whatever squall cannot
// see widens them: undecoded bytes may have told the server anything, a damaged disk or a
// permitted power loss releases it from its promises, and during a membership change any of several
// configurations may be in use (membership.h). Wider bounds can miss a bug, but do not accuse a
// correct server.
//
// A server may run many Raft groups, and each has bounds of its own. They share what happens to the
// node: its fsyncs, its damage and its undecoded bytes.
//
// What was rejected.
// - Feeding the messages to a model of Raft and comparing its answers. The model would have to know
//   when each message was read, and how this server batches, pipelines and retransmits.
// - Asking the server for its state. The answer is as late as any message, and it comes from the
//   code under test.
// - Keeping a copy of each log. Its memory would grow with the run. The first and last known index
//   of each term (known_log.h) are enough to compare two logs.
#pragma once

#include <map>
#include <optional>

#include "orchestrator/replay/disk_history.h"
#include "orchestrator/replay/incidents.h"
#include "orchestrator/replay/wire/leaderships.h"
#include "orchestrator/replay/wire/membership.h"
#include "orchestrator/replay/wire/milestones.h"
#include "orchestrator/replay/wire/named_voters.h"
#include "orchestrator/replay/wire/server.h"

namespace replay::wire {

// A recovery founds a new cluster, whose terms and indexes have nothing to do with the old ones. So
// does each group.
struct Cluster {
  std::uint64_t serial = 0;  // changes when another group takes this place
  std::uint64_t used_at = 0;
  bool lacks_past = false;  // its earlier messages may have been forgotten
  std::map<raft::NodeId, Server> servers;
  Membership membership;
  std::uint64_t founding_index = UINT64_MAX;  // entries up to this one may have had no leader
  bool has_votes = false;                     // the decoder reports them
  bool has_acknowledgements = false;
  std::map<std::uint64_t, std::uint64_t> commits;  // by term: the most that its leader may have

  void note_commit(std::uint64_t term, std::uint64_t index);
  bool may_be_committed_before(std::uint64_t term, std::uint64_t index) const;
};

// A message, with the state after it.
struct Step : Server::Effect {
  const evidence::NodeEvent& event;
  const evidence::OnWire& wire;
  const node::WireMessage& message;
  const Cluster& cluster;
  const Server& server;
};

struct Totals {
  std::uint64_t messages = 0;  // sent
  std::uint64_t decoded = 0;   // bytes, at both ends
  std::uint64_t undecoded = 0;
  std::string problem{};  // the first reason why a rule was not judged
};

class WireState {
 public:
  static constexpr std::size_t kMaxGroups = 128;

  WireState(const Incidents& incidents, const DiskHistory& disks)
      : incidents_(incidents), disks_(disks) {}

  void on_fault(const evidence::FaultEvent& event);
  void on_node(const evidence::NodeEvent& event);

  // Of the last node event, and valid as long as that. Null unless it is a message to judge.
  const Step* step() const { return step_ ? &*step_ : nullptr; }
  // Whether the last node event has reported a new sync.
  bool has_synced() const { return has_synced_; }
  // Those that the leader of the step may have used for its message.
  Configurations configurations(const Step& step) const;
  // Whether the members may change without any message that shows it.
  bool hides_changes(const Step& step) const;
  // The list from which configurations() then has the voters. Null if it has them from no list.
  const MemberList* named_voters(const Step& step) const;
  // Until then the voters may differ from those of the scenario.
  bool is_forming(raft::Time at) const;
  // Whether the voters at this step are certainly first_voters().
  bool has_first_voters(const Step& step) const;
  // Whether a node has lost data by then, in a power loss that the kind need not survive.
  bool may_have_forgotten(raft::Time by) const;
  // Empty unless the kind may lose data in a power loss, and runs a single group.
  const Leaderships& leaderships() const { return leaderships_; }
  // An external decoder may leave out whole types of messages.
  bool is_built_in() const { return is_built_in_; }
  const Milestones& milestones() const { return milestones_; }
  const NodeSet& first_voters() const { return first_voters_; }
  const Totals& totals() const { return totals_; }

 private:
  void on_started(const evidence::NodeEvent& event, const evidence::Started& started);
  Cluster& group_of(raft::Time founded, const node::WireMessage& message);
  Server& member_of(Cluster& group, raft::NodeId node, const Server& machine);
  void note_voter_ids(Cluster& cluster, raft::NodeId sender, const node::WireMessage& message);
  void look_for_end_of_forming(raft::NodeId sender, raft::Time at);
  void on_totals(Server& server, const evidence::WireTotals& totals);
  void note_in_cluster(Cluster& cluster, const Step& step) const;
  std::uint64_t may_commit_after(const Step& acknowledgement) const;
  void forget_promises(Server& server);
  void note_problem(std::string problem);

  const Incidents& incidents_;
  const DiskHistory& disks_;
  std::map<raft::Time, Cluster> clusters_;  // by the time of their recovery; 0: the first one
  std::map<raft::NodeId, raft::Time> cluster_of_;
  // The most recently used. A place is reused and never freed, so that checks may key by address.
  std::map<std::pair<raft::Time, std::string>, Cluster> groups_;
  std::map<std::string, raft::NodeId> nodes_by_id_;  // of all groups
  std::uint64_t group_messages_ = 0;
  NodeSet first_voters_;
  std::optional<raft::Time> served_at_;  // first
  bool has_formed_ = false;
  bool has_driver_ = true;
  NodeSet speakers_;  // the nodes that have sent a message
  bool is_built_in_ = true;
  std::map<raft::NodeId, raft::Time> started_at_;
  Leaderships leaderships_;
  bool has_synced_ = false;
  std::uint64_t memories_ = 0;
  std::optional<Step> step_;
  Totals totals_;
  Milestones milestones_;
};

}  // namespace replay::wire
