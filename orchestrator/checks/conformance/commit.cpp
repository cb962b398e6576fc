// SPDX-License-Identifier: Apache-2.0
// Guards of commitIndex and lastApplied (Figure 2, section 5.3, 5.4), and of reads that do not go
// through the log (dissertation, 6.4).
#include <algorithm>
#include <functional>

#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/checks/conformance/guards.h"

namespace checks::spec {
namespace {

const Rule kMonotonic{"conformance.commit_fell", Rule::safety, "commitIndex (Figure 2)",
                      "\"index of highest log entry known to be committed (initialized to 0, "
                      "increases monotonically)\"."};
const Rule kQuorum{"conformance.commit_quorum", Rule::safety,
                   "Leaders (Figure 2, section 5.3, 5.4)",
                   "\"If there exists an N such that N > commitIndex, a majority of matchIndex[i] "
                   ">= N, and log[N].term == currentTerm: set commitIndex = N\"."};
const Rule kOwnTerm{
    "conformance.commit_own_term", Rule::safety,
    "Committing entries from previous terms (section 5.4.2)",
    "\"Only log entries from the leader's current term are committed by counting replicas\"."};
const Rule kMatch{"conformance.commit_match", Rule::safety, "matchIndex (Figure 2)",
                  "\"index of highest log entry known to be replicated on server\"; only a "
                  "positive acknowledgement advances it (students' guide). The leader's own is its "
                  "last durable index (dissertation, 10.2.1)."};
const Rule kLeaderCommit{"conformance.leader_commit", Rule::safety, "AppendEntries (Figure 2)",
                         "\"If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, "
                         "index of last new entry)\"."};
const Rule kApply{"conformance.apply", Rule::safety, "All servers (Figure 2, section 5.3)",
                  "\"If commitIndex > lastApplied: increment lastApplied, apply log[lastApplied] "
                  "to state machine\"."};
const Rule kLatest{"conformance.commit_members", Rule::safety, "Membership (section 6)",
                   "\"Once a given server adds the new configuration entry to its log, it uses "
                   "that configuration for all future decisions\"."};
const Rule kLease{"conformance.lease_transfer", Rule::safety,
                  "Leases (dissertation, 6.4.1, paraphrased)",
                  "a leader that asks another server to start an election must not rely on its "
                  "lease, because followers grant this server their votes at once."};

// The highest index that a majority of these voters has, without the copy on `excluded`.
raft::Index on_majority(const std::vector<raft::NodeId>& voters,
                        const std::vector<evidence::CommitAdvanced::Match>& match,
                        raft::NodeId excluded) {
  std::vector<raft::Index> have;
  have.reserve(match.size());
  for (const evidence::CommitAdvanced::Match& at : match) {
    const bool votes = std::find(voters.begin(), voters.end(), at.node) != voters.end();
    if (votes && at.node != excluded) have.push_back(at.index);
  }
  const std::size_t majority = voters.size() / 2 + 1;
  if (have.size() < majority) return {};
  const auto last = have.begin() + static_cast<std::ptrdiff_t>(majority - 1);
  std::nth_element(have.begin(), last, have.end(), std::greater<>());
  return *last;
}

// The same for a quorum of the configuration.
raft::Index on_quorum(const evidence::Configuration& members,
                      const std::vector<evidence::CommitAdvanced::Match>& match,
                      raft::NodeId excluded) {
  const raft::Index on_new = on_majority(members.voters, match, excluded);
  return members.joint() ? std::min(on_new, on_majority(members.old_voters, match, excluded))
                         : on_new;
}

// Guards the matchIndex that a leader has counted for a follower. `acknowledges` is set if the
// follower's acknowledgement caused this step.
void guard_match(Rules& rules, const State& s, const evidence::CommitAdvanced::Match& match,
                 std::optional<raft::Index> acknowledges) {
  if (acknowledges) {
    rules.require(match.index >= *acknowledges, kMatch,
                  "a matchIndex is below the acknowledged index");
    rules.require(match.index == *acknowledges || s.leading->reconfigured, kMatch,
                  "the acknowledged index is below the matchIndex and can't cause a commit");
  }
  const Peer* peer = s.peer(match.node);
  if (peer == nullptr) return;
  rules.require(match.index >= peer->match, kMatch, "a matchIndex decreased");
  // The first acknowledgement ends probing, so matchIndex is exact until then.
  const bool exact = !acknowledges && peer->replication == "probe" && !peer->readded;
  rules.require(!exact || match.index == peer->match, kMatch,
                "a matchIndex advanced without an acknowledgement");
}

void guard_leaders_commit(Rules& rules, const State& s, const evidence::NodeEvent& event,
                          const evidence::CommitAdvanced& e) {
  rules.require(e.log_term == s.term, kOwnTerm, "the entry has an earlier term");
  const std::optional<raft::Index> acknowledges = acknowledged(event.cause);
  rules.require(is<evidence::WriteCause>(event.cause) || acknowledges, kQuorum,
                "neither a write nor an acknowledgement caused the commit");
  const raft::NodeId counted =
      acknowledges ? std::get<evidence::MessageCause>(event.cause).src : s.self;
  std::vector<raft::NodeId> named;
  for (const evidence::CommitAdvanced::Match& match : e.match) {
    named.push_back(match.node);
    rules.require(match.index <= s.log.last_index(), kMatch, "a matchIndex is beyond its log");
    if (match.node == s.self) {
      rules.require(match.index <= s.durable_up_to, kMatch, "its own matchIndex is not durable");
    } else {
      guard_match(rules, s, match, match.node == counted ? acknowledges : std::nullopt);
    }
  }
  const evidence::Configuration* members = s.members();
  if (members == nullptr) return;
  std::sort(named.begin(), named.end());
  rules.require(named == members->members(), kMatch,
                "it does not count exactly the members of its configuration");
  const raft::Index agreed = on_quorum(*members, e.match, raft::NodeId{});
  rules.require(agreed >= e.commit_index, kQuorum,
                "the entry is not on a quorum of its configuration");
  rules.require(agreed == e.commit_index, kQuorum,
                "a quorum has a later entry, which it could commit");
  // Each step raises the matchIndex of one member only. If the other members were a quorum already,
  // the leader should have committed the entry in an earlier step.
  const raft::Index before = on_quorum(*members, e.match, counted);
  const bool late =
      before > s.commit && before <= s.log.last_index() && s.log.term_at(before) == s.term;
  rules.require(!late || s.leading->reconfigured, kQuorum,
                "a quorum had an entry of this term before this step, but it was not committed");
}

void guard_followers_commit(Rules& rules, const State& s, const evidence::NodeEvent& event,
                            const evidence::CommitAdvanced& e) {
  rules.require(e.match.empty(), kLeaderCommit, "only a leader commits by counting");
  const auto* append = message_of<evidence::AppendEntries>(event.cause);
  const auto* chunk = message_of<evidence::InstallSnapshot>(event.cause);
  if (append && append->term == s.term) {
    rules.require(has_entry(s, append->prev_log_index, append->prev_log_term) &&
                      append->last_new() <= s.log.last_index(),
                  kLeaderCommit, "its log does not have the entries that were sent");
    rules.require(e.commit_index == std::min(append->leader_commit, append->last_new()),
                  kLeaderCommit, "the commit index does not follow from the leader's message");
  } else if (chunk && chunk->term == s.term) {
    rules.require(e.commit_index == chunk->last_included_index &&
                      has_entry(s, chunk->last_included_index, chunk->last_included_term),
                  kLeaderCommit, "the commit index is not the snapshot's last index");
  } else {
    rules.require(false, kLeaderCommit, "it received no commit index from the leader of its term");
  }
}

void guard_entry(Rules& rules, const State& s, const evidence::AppliedEntry& applied) {
  const raft::Index index = applied.entry.index;
  rules.require(index > s.log.base_index() && index <= s.log.last_index() &&
                    s.log.term_at(index) == applied.entry.term &&
                    s.log.digest_at(index) == applied.entry.digest,
                kApply, "the applied entry differs from the one in its log");
  const auto* placed = s.configuration.in_force_at(index);
  if (placed == nullptr || placed->by_snapshot) return;
  const bool used = placed->index == index;
  rules.require(used == (applied.kind == "configuration"), kLatest,
                "the applied entry and the log disagree on whether this is a configuration");
}

// True if the step's cause confirms that the node still leads. Any reply does, even a rejection:
// its sender was in the leader's term.
bool is_confirmed(const State& s, const evidence::Cause& cause) {
  if (const auto* reply = message_of<evidence::AppendEntriesReply>(cause))
    return reply->asked_in == s.term;
  if (const auto* reply = message_of<evidence::InstallSnapshotReply>(cause))
    return reply->asked_in == s.term;
  return s.is_quorum_alone() || s.leading->reconfigured;
}

// True if the node may have granted the read by its lease.
bool uses_lease(const State& s, const evidence::Cause& cause) {
  const bool now = is<evidence::RequestCause>(cause) || is<evidence::TimerCause>(cause);
  return now && s.protocol->reads == evidence::Protocol::Reads::lease;
}

void guard_own_grant(Rules& rules, const State& s, const evidence::NodeEvent& event,
                     const evidence::ReadServed& e) {
  if (!is_confirmed(s, event.cause)) {
    const bool lease = uses_lease(s, event.cause);
    rules.require(lease, kReadQuorum, "no member confirmed that it still leads");
    rules.require(!lease || !s.leading->handed_over, kLease,
                  "it serves a read by its lease after it has sent TimeoutNow");
    if (lease && !hears_a_leader(s, event, {})) rules.rely_on(Reliance::lease);
  }
  const auto* received = std::get_if<evidence::MessageCause>(&event.cause);
  rules.require(!received || !s.leading->knows_peers || s.peer(received->src), kReadQuorum,
                "the confirmation comes from a node that is not a member");
  const auto in_own_term = [&](raft::Index index) {
    return index >= s.log.base_index() && index <= s.log.last_index() &&
           s.log.term_at(index) == s.term;
  };
  rules.require(in_own_term(s.commit), kReadOwnTerm, "no entry of its own term is committed");
  rules.require(e.read_index <= s.commit && in_own_term(e.read_index), kReadQuorum,
                "the read index was never its commit index in this term");
  rules.require(!is<evidence::RequestCause>(event.cause) || e.read_index == s.commit, kReadQuorum,
                "the read index is not its commit index");
}

}  // namespace

void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::CommitAdvanced& e) {
  rules.require(e.from_commit_index == s.commit && e.commit_index > s.commit, kMonotonic,
                "it does not move from its current commit index to a higher one");
  const bool there = e.commit_index <= s.log.last_index();
  rules.require(there, kMonotonic, "its log ends before the new commit index");
  if (there && e.commit_index >= s.log.base_index()) {
    rules.require(
        e.log_term == s.log.term_at(e.commit_index) && e.digest == s.log.digest_at(e.commit_index),
        kMonotonic, "its log has another entry at this index");
  }
  if (s.role == raft::Role::leader) return guard_leaders_commit(rules, s, event, e);
  guard_followers_commit(rules, s, event, e);
}

void guard(Rules& rules, const State& s, const evidence::NodeEvent&, const evidence::Applied& e) {
  rules.require(!s.restoring, kApply, "the installed snapshot is not loaded yet");
  rules.require(e.entries.front().entry.index == s.applied.next(), kApply,
                "the first entry does not follow the last applied one");
  raft::Index before = e.entries.front().entry.index.previous();
  for (const evidence::AppliedEntry& applied : e.entries) {
    rules.require(applied.entry.index == before.next(), kApply, "it skips entries");
    before = applied.entry.index;
    guard_entry(rules, s, applied);
  }
  rules.require(before <= s.commit && e.commit_index == s.commit, kApply,
                "the entry is not committed");
  rules.require(before <= s.durable_up_to, kApply,
                "the entry is not durable on this node, which could lose it in a crash");
}

void guard(Rules& rules, const State& s, const evidence::NodeEvent& event,
           const evidence::ReadServed& e) {
  rules.require(s.protocol->reads != evidence::Protocol::Reads::log, kReadQuorum,
                "its reads go through the log");
  rules.require(
      e.read_index <= e.log_index && e.log_index == s.applied, kReadQuorum,
      "its state machine is not at the reported index, or has not reached the read index");
  // The leader may have granted the read earlier; it then waited for the state machine.
  const bool waited = s.apply_burst && s.apply_burst->at == event.at;
  if (waited && e.read_index > s.apply_burst->from) return;
  if (const auto* reply = message_of<evidence::ReadIndexReply>(event.cause)) {
    rules.require(reply->granted && reply->log_index == e.read_index && reply->asked_in <= s.term,
                  kReadQuorum, "the leader did not grant this index");
    return;
  }
  rules.require(s.role == raft::Role::leader, kReadQuorum, "no leader granted the read index");
  if (s.leading) guard_own_grant(rules, s, event, e);
}

}  // namespace checks::spec
