// SPDX-License-Identifier: Apache-2.0
// One server's Raft state, rebuilt from the messages that it sends and receives. The steps, the
// checks and the coverage points all read this one.
//
// It has two parts. `shown` is the most likely state: it steers a run and shows what a run has
// reached, but can be wrong for a moment, so it never accuses a server. The bounds hold whatever
// the server has read so far, and only they can prove a violation (wire_state.h).
#pragma once

#include <map>
#include <optional>

#include "node/protocol/snapshot_silence.h"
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
  std::map<raft::NodeId, std::uint64_t> offered;  // the highest index sent to each; max: unknown
  bool lacks_match_index = false;                 // in a reply
  bool leads = false;
  KnownLog log;
  std::uint64_t commit_index = 0;      // the highest that it has announced
  std::uint64_t committed_before = 0;  // earlier leaders have committed at least so much
  std::uint64_t may_inherit = 0;       // it may have begun with a commit index up to this
};

// The end of a leader's message: its last entry, or else the one that it names.
std::optional<Position> end_of(const node::WireMessage& message);

struct Shown {
  raft::Role role = raft::Role::follower;
  std::uint64_t term = 0;
  std::uint64_t sent_term = 0;  // the highest in its own messages, which it has surely entered
  raft::NodeId leader;
  raft::NodeId voted_for;
  Position last;              // that it has sent or acknowledged
  std::uint64_t matched = 0;  // with the log of this term's leader
  std::uint64_t commit_index = 0;
  // The highest that has reached it as a leader or a candidate. It may never read that, as when it
  // has given up on the call, so it keeps its role until it shows another.
  std::uint64_t unread_term = 0;

  bool may_be_outranked() const { return unread_term > term; }
  void enter(std::uint64_t newer_term);
  // The server itself has stated the term.
  void declare(std::uint64_t own_term);
  void resign();
};

class Server {
 public:
  // What one message has changed.
  struct Effect {
    Shown before;
    // Set if the server has sent the message as the leader of its term, and knows of no later one.
    const Candidacy* leading = nullptr;
    bool takes_office = false;  // it is the first such message
    std::uint64_t commit_before = 0;
    bool begins_snapshot = false;       // that the server needs
    std::optional<Position> installed;  // the last entry of a snapshot after which appends resume
    bool replaces_entries = false;  // it acknowledges entries that conflict with its earlier ones
  };

  Effect on_message(raft::NodeId self, const evidence::OnWire& wire, evidence::Where where = {});
  // Its process has ended.
  void on_restart();

  Shown shown;

  // The bounds.
  std::map<std::uint64_t, Candidacy> candidacies;  // the latest ones, by term
  std::uint64_t newest_leader_term = 0;            // of which it has a message, or has sent one
  std::uint64_t commit_index = 0;                  // the highest in these messages
  std::uint64_t may_be_committed = 0;              // for all that it can know
  std::uint64_t syncs = 0;
  bool sees_syncs = false;
  bool is_blind = false;  // bytes that were not decoded may have told it anything
  // Unique in the run. It changes when a fault may have made the server forget its promises.
  std::uint64_t memory = 0;
  std::uint64_t memory_of_node = 0;  // at its last message in a named group

 private:
  // What the newest leader has sent to it.
  struct Offer {
    std::uint64_t term = 0;
    raft::NodeId leader;
    KnownLog log;
    Position end;  // of the latest message
  };

  void show_sent(raft::NodeId self, const evidence::OnWire& wire, Effect& effect);
  void show_answer(const evidence::OnWire& wire, Effect& effect);
  void show_acknowledged(const node::WireMessage& reply, Effect& effect);
  void show_installed(Effect& effect);
  void show_received(const evidence::OnWire& wire, Effect& effect);
  void show_snapshot(const evidence::OnWire& wire, Effect& effect);
  void show_heartbeat(const node::WireMessage& heartbeat, Effect& effect);
  void bound_by_sent(raft::NodeId self, const evidence::OnWire& wire, Effect& effect);
  void bound_by_received(const evidence::OnWire& wire, evidence::Where where);
  Candidacy* candidacy_in(std::uint64_t term, raft::NodeId self);

  Offer offer_;
  std::optional<Position> snapshot_;  // that is arriving
  std::uint32_t snapshot_connection_ = 0;
  bool has_answered_snapshot_ = false;
  node::SnapshotSilence silence_;  // since that answer
};

}  // namespace replay::wire
