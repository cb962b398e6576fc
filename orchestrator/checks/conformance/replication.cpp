// SPDX-License-Identifier: Apache-2.0
// Guards of AppendEntries (Figure 2, section 5.3), on followers and leaders: appended, deleted and
// rejected entries, and the leader's record of each follower's progress.
#include <algorithm>

#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/checks/conformance/guards.h"

namespace checks::spec {
namespace {

const Rule kAppendOnly{"conformance.leader_appends", Rule::safety,
                       "Leaders (Figure 2, section 5.3)",
                       "\"If command received from client: append entry to local log\"; the entry "
                       "has the leader's term."};
const Rule kTransferring{"conformance.append_in_transfer", Rule::safety,
                         "Leadership transfer (dissertation, 3.10)",
                         "\"The prior leader stops accepting new client requests.\""};
const Rule kAppend{"conformance.follower_appends", Rule::safety, "AppendEntries (Figure 2)",
                   "\"Append any new entries not already in the log\"."};
const Rule kCommitted{"conformance.commit_deleted", Rule::safety,
                      "Leader Completeness (Figure 3, section 5.4, paraphrased)",
                      "a server never deletes entries that it knows to be committed."};
const Rule kTrueRejection{
    "conformance.false_rejection", Rule::safety, "Evidence",
    "the reason for rejecting entries must be true (docs/reference/evidence.md, append_rejected)."};
const Rule kBacktrack{"conformance.next_index", Rule::safety,
                      "nextIndex (section 5.3 and students' guide, paraphrased)",
                      "after a rejection, it moves to the entry after the leader's last entry of "
                      "the conflicting term. If the leader has no entry of that term, it moves to "
                      "the conflict index that the follower reports."};
const Rule kSnapshot{"conformance.snapshot_sent", Rule::safety, "InstallSnapshot (section 7)",
                     "a leader sends a snapshot \"when the leader has already discarded the next "
                     "log entry that it needs to send to a follower\"."};

const evidence::AppendEntries* of_this_term(const State& s, const evidence::NodeEvent& event) {
  const auto* request = message_of<evidence::AppendEntries>(event.cause);
  return request && request->term == s.term ? request : nullptr;
}

void guard_own_entries(Rules& rules, const State& s, const evidence::NodeEvent& event,
                       const evidence::EntriesAppended& e) {
  for (const evidence::LogEntry& entry : e.entries)
    rules.require(entry.term == s.term, kAppendOnly, "it appends an entry of another term");
  if (is<evidence::RequestCause>(event.cause)) {
    rules.require(!s.leading || !s.leading->transfer, kTransferring,
                  "it accepts a client's request during a leadership transfer");
    return;
  }
  const bool own =
      follows<evidence::RoleChanged>(s, event) || follows<evidence::CommitAdvanced>(s, event);
  rules.require(own && e.entries.size() == 1, kAppendOnly,
                "no client requested the entry, and it is neither a new leader's no-op nor C_new");
  rules.require(
      s.due != Due::nothing || s.members() == nullptr || !follows<evidence::RoleChanged>(s, event),
      kAppendOnly, "it appends a no-op although noop_on_election is false");
}

void guard_leaders_entries(Rules& rules, const State& s, const evidence::NodeEvent& event,
                           const evidence::EntriesAppended& e) {
  const evidence::AppendEntries* request = of_this_term(s, event);
  rules.require(s.role == raft::Role::follower && request != nullptr, kAppend,
                "it received no entries from the leader of its term");
  if (request == nullptr) return;
  rules.require(has_entry(s, request->prev_log_index, request->prev_log_term), kPreviousEntry,
                "its log lacks the entry at prevLogIndex");
  const evidence::LogEntry& first = e.entries.front();
  rules.require(
      first.index > request->prev_log_index && e.entries.back().index == request->last_new(),
      kAppend, "the appended entries are not the last ones of the request");
  rules.require(e.entries.back().term <= request->term, kAppend,
                "an entry has a later term than the leader");
  if (!s.conflict) return;
  rules.require(first.index == s.conflict->index && first.term != s.conflict->term,
                kConflictingEntry, "the deleted entry does not conflict with the leader's");
}

void guard_replicate(Rules& rules, const State& s, const evidence::NodeEvent& event,
                     const evidence::ProgressChanged& e, bool its_own) {
  const std::optional<raft::Index> match = acknowledged(event.cause);
  rules.require(its_own && match, kMatchIndex, "the follower has not acknowledged anything");
  if (!match) return;
  rules.require(e.match_index >= *match, kMatchIndex,
                "the follower has acknowledged more than its matchIndex");
  const Peer* known = s.peer(e.peer);
  if (known == nullptr || known->readded || e.from_replication != "probe") return;
  rules.require(e.match_index == std::max(*match, known->match), kMatchIndex,
                "the follower has acknowledged less than its matchIndex");
}

// The nextIndex that follows from a rejection; nullopt if it is unknown, because the leader may
// have compacted entries of the conflicting term.
std::optional<raft::Index> next_after_rejection(const State& s,
                                                const evidence::AppendEntriesReply& rejection) {
  if (rejection.conflict_term == raft::Term{}) return rejection.conflict_index;
  const replay::Entry* last = s.log.last_up_to(rejection.conflict_term);
  if (last && last->index > s.snapshot) {
    return last->term == rejection.conflict_term ? last->index.next() : rejection.conflict_index;
  }
  return s.snapshot == raft::Index{} ? std::optional(rejection.conflict_index) : std::nullopt;
}

void guard_probe(Rules& rules, const State& s, const evidence::NodeEvent& event,
                 const evidence::ProgressChanged& e, bool its_own) {
  const auto* appended = message_of<evidence::AppendEntriesReply>(event.cause);
  const bool rejects =
      its_own && appended && !appended->success && appended->prev_log_index > e.match_index;
  rules.require(rejects && e.from_replication == "replicate", kMatchIndex,
                "the follower has not rejected anything");
  if (!rejects) return;
  const raft::Index most = appended->prev_log_index;
  const raft::Index least = e.match_index.next();
  rules.require(e.next_index <= most, kMatchIndex, "nextIndex is beyond the rejected prevLogIndex");
  const auto next = next_after_rejection(s, *appended);
  rules.require(!next || e.next_index == std::clamp(*next, least, most), kBacktrack,
                "nextIndex does not follow from the rejection");
}

}  // namespace

std::optional<raft::Index> acknowledged(const evidence::Cause& cause) {
  const auto* appended = message_of<evidence::AppendEntriesReply>(cause);
  if (appended && appended->success) return appended->match_index;
  const auto* installed = message_of<evidence::InstallSnapshotReply>(cause);
  if (installed && installed->installed) return installed->last_included_index;
  return std::nullopt;
}

bool has_entry(const State& s, raft::Index index, raft::Term term) {
  if (index < s.log.base_index()) return true;
  return index <= s.log.last_index() && s.log.term_at(index) == term;
}

void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::EntriesAppended& e) {
  if (s.role == raft::Role::leader) return guard_own_entries(rules, s, event, e);
  guard_leaders_entries(rules, s, event, e);
}

void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::LogTruncated& e) {
  const evidence::AppendEntries* request = of_this_term(s, event);
  rules.require(s.role == raft::Role::follower && request != nullptr, kConflictingEntry,
                "it received no entries from the leader of its term");
  rules.require(e.first > s.commit, kCommitted, "it deletes entries that it knows to be committed");
  if (request == nullptr) return;
  rules.require(has_entry(s, request->prev_log_index, request->prev_log_term), kPreviousEntry,
                "its log lacks the entry at prevLogIndex");
  rules.require(e.first > request->prev_log_index && e.first <= request->last_new(),
                kConflictingEntry, "the request has no entry at the first deleted index");
}

void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::AppendRejected& e) {
  const auto* request = message_of<evidence::AppendEntries>(event.cause);
  const bool fits = request && std::get<evidence::MessageCause>(event.cause).src == e.leader &&
                    request->term == e.leader_term && request->prev_log_index == e.prev_log_index;
  rules.require(fits, kTrueRejection, "it received no such request");
  if (!fits) return;
  if (e.reason == "old_term") {
    rules.require(request->term < s.term, kTrueRejection,
                  "the request does not have an older term");
  } else if (e.reason == "log_too_short") {
    rules.require(request->prev_log_index > s.log.last_index(), kTrueRejection,
                  "its log is long enough");
  } else if (e.reason == "term_mismatch") {
    rules.require(!has_entry(s, request->prev_log_index, request->prev_log_term) &&
                      request->prev_log_index <= s.log.last_index(),
                  kTrueRejection, "its log has the entry at prevLogIndex");
  } else {
    rules.require(false, kTrueRejection, "the reason is unknown");
  }
}

void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::ProgressChanged& e) {
  rules.require(s.leading.has_value(), kMatchIndex, "it is not a leader");
  if (!s.leading) return;
  const Peer* known = s.peer(e.peer);
  rules.require(known || !s.leading->knows_peers, kMatchIndex, "the follower is not a member");
  if (known) {
    // The leader may have reset the progress of a member that was removed and added again.
    const bool readded = known->readded && e.from_replication == "probe";
    rules.require(readded || e.from_replication == known->replication, kMatchIndex,
                  "the old replication mode is not the follower's mode");
    rules.require(e.match_index >= known->match, kMatchIndex,
                  "the follower's matchIndex decreased");
  }
  rules.require(e.match_index <= s.log.last_index() && e.next_index > e.match_index, kMatchIndex,
                "matchIndex is beyond the leader's log or not below nextIndex");
  rules.require(e.next_index <= s.log.last_index().next(), kMatchIndex,
                "nextIndex is beyond the end of the leader's log");
  const auto* received = std::get_if<evidence::MessageCause>(&event.cause);
  const bool its_own = received && received->src == e.peer;
  if (e.replication == "replicate") {
    guard_replicate(rules, s, event, e, its_own);
  } else if (e.replication == "probe") {
    guard_probe(rules, s, event, e, its_own);
  } else {
    rules.require(e.replication != e.from_replication && e.next_index <= s.compacted, kSnapshot,
                  "the leader's log still has the next entry");
  }
}

}  // namespace checks::spec
