// SPDX-License-Identifier: Apache-2.0
// The Raft consensus algorithm as a deterministic state machine. One call, `step`, takes one input
// and the current time and returns everything the caller must do. Raft itself reads no clock, opens
// no socket or file, starts no thread, and draws random numbers from a seed that it is given. The
// same inputs therefore always produce the same outputs.
//
//   raft::Raft server(settings, restored, seed);
//   raft::Output out = server.step(now, raft::Receive{from, id, message});
//     out.write      make it durable, in the background if you like; then step(Persisted{write.id})
//     out.messages   send them now; Raft has held back those that depend on unfinished writes
//     out.restore    replace the application's state by this snapshot
//     out.apply      apply these log entries to the application
//     out.wake_at    call step(Tick{}) at this time
//
// Raft follows "In Search of an Understandable Consensus Algorithm (Extended Version)" by Ongaro
// and Ousterhout. Each box of its figures has its files, where the paper's sentences are quoted
// beside the code that implements them. "Section" refers to this paper.
//
//   Figure 2, State               state.h, log.h, progress.h (nextIndex and matchIndex)
//   Figure 2, AppendEntries RPC   append_entries.cpp
//   Figure 2, RequestVote RPC     request_vote.cpp
//   Figure 2, Rules for Servers   rules_for_servers.cpp, leader.cpp (the rules for leaders)
//   Figure 13, InstallSnapshot    install_snapshot.cpp
//   Section 6, membership         membership.cpp, configuration.h
//
// Extensions from Ongaro's dissertation, "Consensus: Bridging Theory and Practice", are optional
// (settings.h): PreVote in request_vote.cpp, check_quorum.cpp, leadership_transfer.cpp and
// read_index.cpp.
//
// For readers who know the labs of MIT 6.5840 (formerly 6.824):
//   Make(peers, me, persister, ...)  the constructor; `Restored` is the persister's content
//   Start(command)                   the input `Propose`; the answer is `Output::proposal`
//   GetState()                       `term()` and `role()`
//   ApplyMsg on applyCh              `Output::apply`; with SnapshotValid, `Output::restore`
//   Snapshot(index, snapshot)        the input `Compact`
//   persister.Save(...)              `Output::write`, confirmed by the input `Persisted`
//   labrpc's Call()                  `Output::messages` and the input `Receive`
#pragma once

#include <deque>

#include "raft/messages.h"
#include "raft/proposal.h"
#include "raft/random.h"
#include "raft/settings.h"
#include "raft/state.h"

namespace raft {

// The content of the disk at start: the sum of all durable `Write`s. Empty on first boot.
struct Restored {
  HardState hard_state;
  std::optional<Snapshot> snapshot;
  // The entries follow this position. At most snapshot->index; 0 without a snapshot.
  Index base_index;
  Term base_term;
  std::vector<Entry> entries;
};

// ---- Inputs

// The first input after the constructor. Starts the election timer.
struct Begin {};

// The time has passed `Output::wake_at`. Harmless at any other time.
struct Tick {};

// A message arrived. The network may lose, delay, repeat and reorder messages, but not alter them.
struct Receive {
  NodeId from;
  MessageId id;
  Message message;
};

// Append these commands to the log, consecutively and in this order. Answered by Output::proposal.
struct Propose {
  std::vector<Command> commands;
};

// This write and all earlier ones are durable.
struct Persisted {
  WriteId up_to;
};

// The application made a snapshot of its state after the entry at `index`, so Raft may compact the
// log. `index` must have been applied.
struct Compact {
  Index index;
  Command data;
};

// Replace the members of the cluster. Answered by Output::proposal. A change of the voters takes
// two entries, first a joint configuration and then the new one; the leader appends the second by
// itself.
struct ChangeMembers {
  std::vector<NodeId> voters;    // ascending, not empty
  std::vector<NodeId> learners;  // ascending, disjoint from `voters`
};

// Make `target`, a voter, the leader. Answered by Output::proposal.
struct TransferLeadership {
  NodeId target;
};

// Ask which index the application must apply before it serves a linearizable read.
// Answered by an Output::reads of this or a later step. With Reads::log propose a command instead.
struct Read {
  ReadId id;  // from Raft::next_read_id()
};

using Input = std::variant<Begin, Tick, Receive, Propose, Persisted, Compact, ChangeMembers,
                           TransferLeadership, Read>;

// ---- Outputs

// Changes to make durable, after those of all earlier writes. Make the snapshot durable first; a
// crash may then lose the other fields, but only all of them together. Apply `base`,
// `truncate_from` and `entries` to the log in this order.
struct Write {
  // The log starts after this position.
  struct Base {
    Index index;
    Term term;
    bool discard_log = false;  // delete all entries, not only those up to `index`
  };
  WriteId id;
  std::optional<HardState> hard_state;
  std::optional<Snapshot> snapshot;
  std::optional<Base> base;
  std::optional<Index> truncate_from;  // delete this entry and all after it
  Index first_index;                   // the index of entries[0]
  std::vector<Entry> entries;          // append these
};

struct Outgoing {
  NodeId to;
  Message message;
  MessageId reply_to;  // the id of the request that this answers, or 0
};

// The answer to Read.
struct ReadAnswer {
  ReadId id;
  bool granted = false;  // false: no leader confirmed the read in time; ask again
  Index index;           // serve the read once the application has applied this index
};

// Indexes `first` to `last`, both included. Empty if first > last.
struct IndexRange {
  Index first{1};
  Index last{0};
  bool empty() const { return first > last; }
};

// Everything that one step asks of the caller.
struct Output {
  std::optional<Write> write;
  std::vector<Outgoing> messages;
  // Replace the application's state by this snapshot, before applying `apply`.
  std::optional<Snapshot> restore;
  // Apply these entries of log() in order. They are committed, and durable on this server. Each
  // index is handed out once per start.
  IndexRange apply;
  std::vector<ReadAnswer> reads;
  // The state transitions that the step took, in order. For logs and checks; no action needed.
  std::vector<Transition> transitions;
  std::optional<Proposal> proposal;
  // Set if the received message was discarded because no correct server can have sent it. The text
  // says why. The message changed nothing.
  const char* refused = nullptr;
  // Call step(Tick{}) at this time unless another input comes first.
  std::optional<Time> wake_at;
};

class Raft {
 public:
  // `settings` must be valid: see why_invalid(). `seed` determines the election timeouts; give each
  // server and each start a different one.
  Raft(const Settings& settings, Restored restored, std::uint64_t seed);
  // Later election timeouts come from this seed.
  void reseed(std::uint64_t seed) { random_ = Random(seed); }

  // Handles one input. `now` must not decrease between calls. Throws AssertionFailed (assert.h) if
  // Raft finds its own state inconsistent; stop the server then.
  Output step(Time now, Input input);

  Role role() const { return static_cast<Role>(role_.index()); }
  Term term() const { return hard_state_.current_term; }
  // The leader of the current term as far as this server knows, or 0.
  NodeId leader_id() const;
  const HardState& hard_state() const { return hard_state_; }
  const Log& log() const { return log_; }
  // The latest snapshot, taken here or received.
  const std::optional<Snapshot>& snapshot() const { return snapshot_; }
  // Of a snapshot whose last chunk has not arrived.
  std::size_t received_snapshot_bytes() const {
    return incoming_snapshot_ ? incoming_snapshot_->data.size() : 0;
  }
  Index commit_index() const { return volatile_state_.commit_index; }
  Index last_applied() const { return volatile_state_.last_applied; }
  // The last log entry that survives a crash of this server.
  Index durable_index() const { return durability_.durable_index(); }
  // The configuration in force and the index of its entry. It need not be committed: "a server
  // always uses the latest configuration in its log" (section 6).
  const Configuration& configuration() const { return configurations_.back().configuration; }
  Index configuration_index() const { return configurations_.back().index; }
  // The leader's view of each follower. Empty on other servers.
  std::vector<Progress> progress() const;
  // A new id for `Read`.
  ReadId next_read_id() { return ++last_read_; }

 private:
  // A message that states something about this server's disk, such as "I voted for you". It waits
  // until write `after` makes that true.
  struct Promise {
    WriteId after;
    Outgoing outgoing;
  };
  struct PlacedConfiguration {
    Index index;
    Configuration configuration;
  };
  // The chunks received so far of the current leader's snapshot.
  struct IncomingSnapshot {
    Index index;
    Term term;
    std::uint64_t size = 0;  // of the whole snapshot
    std::string data;
  };
  // A received snapshot that the application gets once write `after` is durable.
  struct PendingRestore {
    WriteId after;
    Snapshot snapshot;
  };
  struct LeaderContact {
    NodeId leader;
    Time at{};
  };
  // A read that was forwarded to the leader and fails at `deadline`.
  struct ForwardedRead {
    ReadId id;
    Time deadline{};
  };

  // raft.cpp
  void on_begin();
  void on_persisted(const Persisted& persisted);
  void dispatch(NodeId from, MessageId id, Message& message);
  std::optional<Time> next_wake() const;
  void note(Transition transition) { out_.transitions.push_back(std::move(transition)); }
  Leader& leader() { return std::get<Leader>(role_); }  // requires role() == Role::leader
  const Leader& leader() const { return std::get<Leader>(role_); }

  // rules_for_servers.cpp
  void on_tick();
  void on_receive(Receive& receive);
  void adopt_term(Term term);
  void hear_from_leader(NodeId from);
  void become_follower(NodeId of, RoleChanged::Reason reason);
  void campaign();
  void become_pre_candidate();
  void become_candidate(RoleChanged::Reason reason);
  void change_role(RoleState state, RoleChanged::Reason reason, std::vector<NodeId> votes = {});
  void reset_election_timer();
  void advance_commit(Index index, std::vector<Match> match);
  void apply_committed();

  // Why no correct server can have sent the message, or null. Checked before the message is
  // handled, so that a refused message changes nothing.
  const char* reject_reason(NodeId from, const RequestVote& request) const;
  const char* reject_reason(NodeId from, const RequestVoteReply& reply) const;
  const char* reject_reason(NodeId from, const AppendEntries& request) const;
  const char* reject_reason(NodeId from, const AppendEntriesReply& reply) const;
  const char* reject_reason(NodeId from, const InstallSnapshot& request) const;
  const char* reject_reason(NodeId from, const InstallSnapshotReply& reply) const;
  const char* reject_reason(NodeId from, const TimeoutNow& request) const;
  const char* reject_reason(NodeId from, const ReadIndex& request) const;
  const char* reject_reason(NodeId from, const ReadIndexReply& reply) const;
  bool is_second_leader(NodeId from, Term term) const;

  // leader.cpp
  void on_propose(Propose& propose);
  void refuse_proposal(Proposal::Refusal refusal);
  void become_leader();
  void on_append_entries_reply(NodeId from, const AppendEntriesReply& reply);
  void on_follower_accepted(Progress& progress, Index match_index);
  Index retry_index(const AppendEntriesReply& rejection) const;
  Progress* progress_of(NodeId peer);
  const Progress* progress_of(NodeId peer) const;
  void note_replication(const Progress& progress, Replication before);
  void replicate(Progress& progress);
  void replicate_to_all();
  bool has_append_for(const Progress& progress) const;
  void send_append(Progress& progress, std::size_t max_entries);
  void send_heartbeats();
  void commit_by_quorum();
  bool committed_in_own_term() const;

  // append_entries.cpp
  void on_append_entries(NodeId from, MessageId id, AppendEntries& request);
  void reject_append(NodeId from, MessageId id, const AppendEntries& request,
                     AppendRejected::Reason reason);
  void store_entries(AppendEntries& request);

  // request_vote.cpp
  void on_request_vote(NodeId from, MessageId id, const RequestVote& request);
  void on_request_vote_reply(NodeId from, const RequestVoteReply& reply);
  std::optional<VoteDenied::Reason> deny_reason(NodeId candidate, const RequestVote& request) const;
  void deny_vote(NodeId from, MessageId id, const RequestVote& request, VoteDenied::Reason reason);
  bool sticks_to_leader(NodeId candidate, const RequestVote& request) const;
  void request_pre_votes();
  void request_votes();
  bool count_vote(std::vector<NodeId>& votes, NodeId voter) const;

  // install_snapshot.cpp
  void on_compact(Compact& compact);
  void on_install_snapshot(NodeId from, MessageId id, const InstallSnapshot& request);
  void on_install_snapshot_reply(NodeId from, const InstallSnapshotReply& reply);
  bool append_chunk(const InstallSnapshot& request);
  void install_snapshot(NodeId from, const InstallSnapshot& request, Command data);
  void start_snapshot(Progress& progress);
  void send_chunk(Progress& progress, std::size_t max_bytes);

  // membership.cpp
  void on_change_members(const ChangeMembers& change);
  void append_configuration(const Configuration& configuration);
  void on_configuration_appended(Index index, Configuration configuration);
  void on_configuration_committed();
  void leave_joint_configuration();
  void roll_back_configurations(Index first);
  void forget_configurations_before(Index index);
  const Configuration& configuration_at(Index index) const;
  void sync_followers();
  void drop_removed();
  bool is_of_earlier_membership(NodeId peer, Round round) const;
  bool can_campaign() const;

  // leadership_transfer.cpp
  void on_transfer_leadership(const TransferLeadership& transfer);
  void on_timeout_now(const TimeoutNow& request);
  void advance_transfer();
  void expire_transfer();
  void send_timeout_now(NodeId target);

  // check_quorum.cpp
  Time last_quorum_contact() const;
  void check_quorum();
  void check_own_disk();

  // read_index.cpp
  void on_read(const Read& read);
  void on_read_index(NodeId from, MessageId id, const ReadIndex& request);
  void on_read_index_reply(const ReadIndexReply& reply);
  Round confirmed_round() const;
  void remember_round_start();
  bool holds_lease() const;
  void serve_reads();
  void answer_reads(std::vector<PendingRead>& reads, bool granted, Index index);
  void fail_reads();
  void expire_reads();
  void expire_forwarded_reads();

  // persistence.cpp
  Write& write_of_step();
  void persist_hard_state();
  void append_to_log(std::vector<Entry> entries);
  void truncate_log(Index first);
  void send(NodeId to, Message message, MessageId reply_to = {});
  void send_after(WriteId write, NodeId to, Message message, MessageId reply_to = {});
  void send_durable_promises();

  Settings settings_;
  Random random_;

  // Figure 2, "State".
  HardState hard_state_;
  std::optional<Snapshot> snapshot_;
  Log log_;
  VolatileState volatile_state_;
  RoleState role_;

  // All configurations in the log, after the one in force at the log's base.
  std::deque<PlacedConfiguration> configurations_;

  Durability durability_;
  WriteId last_write_;        // the newest write handed out
  WriteId hard_state_write_;  // the newest write that holds the hard state
  std::vector<Promise> promises_;
  // The log on disk must be replaced by an empty one after the snapshot; the next write does it.
  bool rebase_ = false;

  std::optional<IncomingSnapshot> incoming_snapshot_;
  std::optional<PendingRestore> pending_restore_;
  std::vector<ForwardedRead> forwarded_reads_;  // oldest first
  ReadId last_read_;
  std::size_t uncommitted_bytes_ = 0;  // leader: the size of all commands after the commit index

  bool begun_ = false;
  std::optional<Time> election_deadline_;  // none on a leader and before Begin
  Duration election_timeout_{};            // drawn when the timer was last reset
  // Kept when a newer term begins: the leader of the old term may still rely on its lease.
  std::optional<LeaderContact> last_leader_contact_;

  Time now_{};  // of the current step
  Output out_;  // of the current step
};

}  // namespace raft
