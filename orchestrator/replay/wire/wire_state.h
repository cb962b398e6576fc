// SPDX-License-Identifier: Apache-2.0
// The state of unmodified servers, as far as their Raft messages show it. It is known only within
// bounds: a server can know at most what has reached it, and has promised at least what it has
// sent. It may read a message long after that has arrived, and a message may leave long after the
// server wrote it. A server's bounds come from its own file alone, whose lines are in order.
#pragma once

#include <map>
#include <optional>

#include "orchestrator/replay/disk_history.h"
#include "orchestrator/replay/incidents.h"
#include "orchestrator/replay/wire/membership.h"

namespace replay::wire {

// One term of a server as its candidate or leader.
struct Candidacy {
  struct Follower {
    std::uint64_t match_index = 0;
    evidence::Where acknowledged{};  // the line of that
    evidence::Where answered{};      // the line of its last reply
  };

  std::optional<Position> last_entry;  // of its RequestVote
  NodeSet votes;                       // its own too
  std::map<raft::NodeId, Follower> followers;
  bool lacks_match_index = false;  // in a reply
  bool leads = false;
  KnownLog log;
  std::uint64_t commit_index = 0;      // the highest that it has announced
  std::uint64_t committed_before = 0;  // earlier leaders have committed at least so much
  std::uint64_t may_inherit = 0;       // it may have begun with a commit index up to this
};

struct Server {
  std::map<std::uint64_t, Candidacy> candidacies;  // the latest ones, by term
  std::uint64_t newest_leader_term = 0;            // of which it has a message, or has sent one
  std::uint64_t commit_index = 0;                  // the highest in these messages
  std::uint64_t may_be_committed = 0;              // for all that it can know
  std::uint64_t syncs = 0;
  bool sees_syncs = false;
  bool is_blind = false;  // bytes that were not decoded may have told it anything
  // Unique in the run. It changes when a fault may have made the server forget its promises.
  std::uint64_t memory = 0;
};

// A recovery founds a new cluster, whose terms and indexes have nothing to do with the old ones.
struct Cluster {
  std::map<raft::NodeId, Server> servers;
  Membership membership;
  std::uint64_t founding_index = UINT64_MAX;  // entries up to this one may have had no leader
  bool has_votes = false;                     // the decoder reports them
  bool has_acknowledgements = false;
};

// A message, with the state after it.
struct Step {
  const evidence::NodeEvent& event;
  const evidence::OnWire& wire;
  const node::WireMessage& message;
  const Cluster& cluster;
  const Server& server;
  // Set if the server has sent the message as the leader of its term, and knows of no later one.
  const Candidacy* leading = nullptr;
  bool takes_office = false;  // it is the first such message
  std::uint64_t commit_before = 0;
};

struct Totals {
  std::uint64_t messages = 0;  // sent
  std::uint64_t decoded = 0;   // bytes, at both ends
  std::uint64_t undecoded = 0;
  std::string problem{};  // the first reason why a rule was not judged
};

class WireState {
 public:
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
  // An external decoder may leave out whole types of messages.
  bool is_built_in() const { return is_built_in_; }
  const Totals& totals() const { return totals_; }

 private:
  void on_started(const evidence::NodeEvent& event, const evidence::Started& started);
  void on_totals(Server& server, const evidence::WireTotals& totals);
  void on_sent(Cluster& cluster, Server& server, Step& step) const;
  static void on_received(Cluster& cluster, Server& server, const Step& step);
  void forget_promises(Server& server);
  void note_problem(std::string problem);

  const Incidents& incidents_;
  const DiskHistory& disks_;
  std::map<raft::Time, Cluster> clusters_;  // by the time of their recovery; 0: the first one
  std::map<raft::NodeId, raft::Time> cluster_of_;
  NodeSet first_voters_;
  std::optional<raft::Time> formed_at_;  // until the first cluster has been told
  bool has_formed_ = false;
  bool is_built_in_ = true;
  bool has_lost_writes_ = false;
  bool has_synced_ = false;
  std::uint64_t memories_ = 0;
  std::optional<Step> step_;
  Totals totals_;
};

}  // namespace replay::wire
