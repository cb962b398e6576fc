// SPDX-License-Identifier: Apache-2.0
// Figure 2, box "Rules for Servers": the rules for leaders.
#include <algorithm>

#include "raft/assert.h"
#include "raft/raft.h"

namespace raft {
namespace {

std::size_t bytes_of(const Entry& entry) {
  return entry.command ? entry.command->size() : 0;
}

template <class Followers>
auto* find(Followers& followers, NodeId peer) {
  const auto found = std::find_if(followers.begin(), followers.end(),
                                  [peer](const Progress& p) { return p.peer() == peer; });
  return found == followers.end() ? nullptr : &*found;
}

}  // namespace

// "Upon election: send initial empty AppendEntries RPCs (heartbeat) to each server". They carry the
// no-op of section 8 if that is enabled.
void Raft::become_leader() {
  std::vector<NodeId> votes = std::move(std::get<Candidate>(role_).votes);
  change_role(Leader{}, RoleChanged::Reason::votes, std::move(votes));
  election_deadline_.reset();
  uncommitted_bytes_ = 0;
  for (Index i = commit_index().next(); i <= log_.last_index(); ++i)
    uncommitted_bytes_ += bytes_of(log_.at(i));
  leader().quorum_check_due = now_ + settings_.heartbeat_interval;
  sync_followers();
  // A leader that inherits a joint configuration must leave it, which takes a committed entry of
  // its own term. Append one here rather than wait for a client's command.
  if (settings_.noop_on_election || configuration().joint()) {
    append_to_log({{term(), EntryKind::noop, nullptr}});
  }
  send_heartbeats();
}

// "If command received from client: append entry to local log, respond after entry applied to state
// machine (section 5.3)". The caller responds, when Output::apply reaches the entry.
void Raft::on_propose(Propose& propose) {
  using Refusal = Proposal::Refusal;
  if (role() != Role::leader) return refuse_proposal(Refusal::not_leader);
  if (leader().transfer) return refuse_proposal(Refusal::transferring);
  std::size_t bytes = 0;
  for (const Command& command : propose.commands)
    bytes += command->size();
  // Accept the first entry of a term even above the limit: entries of earlier terms cannot commit
  // without it.
  if (uncommitted_bytes_ > 0 && log_.last_term() == term() &&
      uncommitted_bytes_ + bytes > settings_.max_uncommitted_bytes) {
    return refuse_proposal(Refusal::overloaded);
  }
  out_.proposal = Proposal{.refusal = Refusal::none,
                           .first_index = log_.last_index().next(),
                           .term = term(),
                           .leader = settings_.self};
  std::vector<Entry> entries;
  entries.reserve(propose.commands.size());
  for (Command& command : propose.commands)
    entries.push_back({term(), EntryKind::command, std::move(command)});
  append_to_log(std::move(entries));
  replicate_to_all();
}

void Raft::refuse_proposal(Proposal::Refusal refusal) {
  out_.proposal =
      Proposal{.refusal = refusal, .first_index = {}, .term = term(), .leader = leader_id()};
}

// A reply counts only for the leadership that sent the request. Example: n1 leads term 2, loses it,
// and leads again in term 4. A reply from term 2 says nothing about the logs of term 4.
void Raft::on_append_entries_reply(NodeId from, const AppendEntriesReply& reply) {
  if (role() != Role::leader || reply.asked_in != term()) return;
  Progress* progress = progress_of(from);
  if (!progress) return;  // removed from the cluster
  if (is_of_earlier_membership(from, reply.round)) return;
  progress->on_reply(reply.round, now_);
  if (reply.success) return on_follower_accepted(*progress, reply.match_index);
  const Replication before = progress->replication();
  if (!progress->on_rejected(reply.prev_log_index, retry_index(reply))) return;
  note_replication(*progress, before);
  replicate(*progress);
}

void Raft::on_follower_accepted(Progress& progress, Index match_index) {
  const NodeId peer = progress.peer();
  const Replication before = progress.replication();
  progress.on_accepted(match_index, log_.base_index());
  note_replication(progress, before);
  commit_by_quorum();
  if (role() != Role::leader) return;
  // The commit may have changed the list of followers, so `progress` may be invalid.
  if (Progress* still = progress_of(peer)) replicate(*still);
  advance_transfer();
}

// Where to retry after a log conflict. Section 5.3 lets the leader skip a whole term per rejection.
// If this log has entries of the conflicting term, continue after the last of them; otherwise at
// the follower's first entry of that term, or at its end.
Index Raft::retry_index(const AppendEntriesReply& rejection) const {
  if (rejection.conflict_term != Term{}) {
    if (const auto last = log_.last_index_of(rejection.conflict_term)) return last->next();
  }
  return rejection.conflict_index;
}

Progress* Raft::progress_of(NodeId peer) {
  return find(leader().followers, peer);
}

const Progress* Raft::progress_of(NodeId peer) const {
  return find(leader().followers, peer);
}

void Raft::note_replication(const Progress& progress, Replication before) {
  if (progress.replication() == before) return;
  note(ProgressChanged{progress.peer(), before, progress.replication(), progress.match_index(),
                       progress.next_index()});
}

// "If last log index >= nextIndex for a follower: send AppendEntries RPC with log entries starting
// at nextIndex". Sends as much as the follower's window allows. Each follower has its own window,
// so a slow one does not delay the others.
void Raft::replicate(Progress& progress) {
  while (has_append_for(progress))
    send_append(progress, settings_.max_append_entries);
}

void Raft::replicate_to_all() {
  for (Progress& progress : leader().followers)
    replicate(progress);
}

bool Raft::has_append_for(const Progress& progress) const {
  const Progress::Window window{settings_.max_in_flight, settings_.max_in_flight_bytes};
  // A probe goes out even without entries: its reply tells where the logs match.
  if (progress.replication() != Replication::replicate) return progress.can_send(0, window);
  if (progress.next_index() > log_.last_index()) return false;
  if (progress.next_index() < log_.first_index()) return true;  // starts a snapshot
  return progress.can_send(bytes_of(log_.at(progress.next_index())), window);
}

// Sends one AppendEntries with entries from nextIndex on, or starts a snapshot if the log no longer
// has them. A follower in snapshot mode gets an empty chunk, as a heartbeat; it requests the others
// itself (install_snapshot.cpp). The entries may be sent before they are durable on the leader,
// because the leader counts its own copy only once it is durable (dissertation, 10.2.1).
void Raft::send_append(Progress& progress, std::size_t max_entries) {
  if (progress.replication() == Replication::snapshot) return send_chunk(progress, 0);
  const Index prev = progress.next_index().previous();
  const std::optional<Term> prev_term = log_.term_at(prev);
  if (!prev_term) return start_snapshot(progress);
  const std::size_t window = settings_.max_in_flight_bytes -
                             std::min(progress.in_flight_bytes(), settings_.max_in_flight_bytes);
  AppendEntries request{.term = term(),
                        .prev_log_index = prev,
                        .prev_log_term = *prev_term,
                        .entries = log_.slice(progress.next_index(), max_entries,
                                              std::min(settings_.max_append_bytes, window)),
                        .leader_commit = commit_index(),
                        .round = leader().round};
  std::size_t bytes = 0;
  for (const Entry& entry : request.entries)
    bytes += bytes_of(entry);
  progress.on_append_sent(request.entries.size(), bytes);
  send(progress.peer(), std::move(request));
}

// "repeat during idle periods to prevent election timeouts (section 5.2)". Each heartbeat round
// gets a new number, by which reads and leases recognise its replies.
//
// A heartbeat is empty even if earlier messages were lost. Its reply shows that the follower lacks
// entries, and the leader then sends them again. It carries entries only as the first message to a
// follower, or as the last one to a removed member.
void Raft::send_heartbeats() {
  ++leader().round;
  if (settings_.reads == Reads::lease) remember_round_start();
  for (Progress& progress : leader().followers) {
    const bool carries_entries = progress.replication() == Replication::probe &&
                                 (!progress.probe_pending() || leader().removed_needs_last_append);
    send_append(progress, carries_entries ? settings_.max_append_entries : 0);
  }
  leader().heartbeat_due = now_ + settings_.heartbeat_interval;
  if (leader().removed_needs_last_append) drop_removed();
}

// "If there exists an N such that N > commitIndex, a majority of matchIndex[i] >= N, and
// log[N].term == currentTerm: set commitIndex = N (section 5.3, 5.4)". The leader's own matchIndex
// is its last durable entry. It counts only if the leader is a voter: while it commits its own
// removal, it is not (section 6).
void Raft::commit_by_quorum() {
  const auto match_of = [this](NodeId node) {
    if (node == settings_.self) return durability_.durable_index();
    return progress_of(node)->match_index();
  };
  const Index on_quorum = quorum_value<Index>(configuration(), match_of);
  if (on_quorum <= commit_index() || log_.term_at(on_quorum) != term()) return;
  const Index before = commit_index();
  std::vector<Match> match;
  for (NodeId member : configuration().members())
    match.push_back({member, match_of(member)});
  advance_commit(on_quorum, std::move(match));
  if (configuration_index() > commit_index()) return;
  if (configuration().joint()) return leave_joint_configuration();
  if (configuration_index() > before) on_configuration_committed();
}

bool Raft::committed_in_own_term() const {
  return log_.term_at(commit_index()) == term();
}

}  // namespace raft
