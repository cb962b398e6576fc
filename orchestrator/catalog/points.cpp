// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/catalog/points.h"

#include <algorithm>

#include "orchestrator/catalog/handlers.h"
#include "orchestrator/catalog/shared_rules.h"
#include "raft/assert.h"

namespace checks {
namespace {

using enum Point;
constexpr bool kSpecialCase = true;
constexpr std::string_view kByHandlers = "The scenarios of builtin:handlers may.";

const std::vector<RaftRule> kRaftRules{
    {"Election timeout",
     "Figure 2",
     "\"If election timeout elapses: start new election\"",
     {{timeout_follower, "timeout.follower", "a follower stops hearing its leader"},
      {timeout_candidate, "timeout.candidate", "a candidate gets no majority"}}},
    {"Timer reset",
     "Figure 2",
     "only the current leader and a granted vote reset the election timer",
     {{timer_outdated_candidate, "timer.outdated_candidate",
       "a follower times out after it has denied an outdated candidate"},
      {timer_deposed_leader, "timer.deposed_leader",
       "a follower times out after appends of an old term"}}},
    {"Newer term",
     "Figure 2",
     "\"If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to "
     "follower\"",
     {{term_leader_yields, "term.leader_yields", "a leader learns of a newer term"},
      {term_candidate_yields, "term.candidate_yields",
       "a candidate is asked for its vote in a newer term"}},
     {},
     kByHandlers,
     Age::newer},
    {"Stale term",
     "Figure 2",
     "\"Reply false if term < currentTerm\"",
     {{stale_vote_request, "stale.vote_request",
       "a candidate of an old term, with a log that is up to date, asks for a vote"},
      {stale_append, "stale.append", "an append of an old term arrives"},
      {stale_entries, "stale.entries",
       "its entries would replace newer ones that the follower does not know to be committed",
       kSpecialCase}},
     {&kTermFell},
     kByHandlers,
     Age::older},
    {"One vote per term",
     "Section 5.2",
     "\"Each server will vote for at most one candidate in a given term\"",
     {{vote_second_candidate, "vote.second_candidate",
       "a voter without a lease is asked by a second candidate whose log is up to date"},
      {vote_rival, "vote.rival", "a candidate is asked by a rival of its term"},
      {vote_after_restart, "vote.after_restart", "the voter has restarted between the two requests",
       kSpecialCase}},
     {&kTwoVotes}},
    {"Up-to-date log",
     "Section 5.4.1",
     "\"the voter denies its vote if its own log is more up-to-date than that of the candidate\"",
     {{log_older_term, "log.older_term",
       "a voter that is free to vote is asked by a candidate whose log ends in an older term"},
      {log_longer_but_older, "log.longer_but_older", "that log is longer than the voter's",
       kSpecialCase},
      {log_shorter, "log.shorter", "the candidate's log ends in the same term, but is shorter"}},
     {&kUpToDate}},
    {"Majority of votes",
     "Section 5.2",
     "\"A candidate wins an election if it receives votes from a majority of the servers in the "
     "full cluster for the same term\"",
     {{election_won, "election.won", "a candidate takes office"},
      {election_late_vote, "election.late_vote",
       "a vote reaches its candidate when that campaigns in a later term"},
      {election_vote_after_defeat, "election.vote_after_defeat",
       "a vote reaches its candidate when that follows in a later term"}},
     {&kNoVoteQuorum}},
    {"Consistency check",
     "Figure 2",
     "\"Reply false if log doesn't contain an entry at prevLogIndex whose term matches "
     "prevLogTerm\"",
     {{check_beyond_log, "check.beyond_log", "prevLogIndex lies beyond the follower's log"},
      {check_other_term, "check.other_term",
       "the follower's entry at prevLogIndex is of another term"},
      {check_heartbeat, "check.heartbeat",
       "a heartbeat reaches a follower whose log does not match", kSpecialCase}},
     {&kPreviousEntry, &kMatchIndex}},
    {"Conflicting entries",
     "Figure 2",
     "\"If an existing entry conflicts with a new one (same index but different terms), delete the "
     "existing entry and all that follow it\"",
     {{conflict_replaced, "conflict.replaced", "a new entry conflicts with an existing one"},
      {conflict_longer_tail, "conflict.longer_tail", "the old entries reach beyond the new ones",
       kSpecialCase},
      {conflict_late_append, "conflict.late_append",
       "a follower shows its log after a late append that conflicts with nothing", kSpecialCase}},
     {&kConflictingEntry}},
    {"Follower's commit",
     "Figure 2",
     "\"set commitIndex = min(leaderCommit, index of last new entry)\"",
     {{follower_unchecked_tail, "follower.unchecked_tail",
       "a deposed leader accepts a heartbeat whose commit index reaches its own old entries"}},
     {&kUncommittedRead}},
    {"Commit by majority",
     "Section 5.3",
     "\"A log entry is committed once the leader that created the entry has replicated it on a "
     "majority of the servers\"",
     {{commit_without_voter, "commit.without_voter",
       "a leader commits an entry that a voter has not acknowledged"},
      {commit_partial_ack, "commit.partial_ack",
       "an acknowledgement arrives after the leader's log has grown"}},
     {&kNoCommitQuorum, &kEarlyReply}},
    {"Commit in own term",
     "Section 5.4.2",
     "\"Raft never commits log entries from previous terms by counting replicas\"",
     {{commit_old_term, "commit.old_term",
       "a majority has an uncommitted entry of an old term, and none of the leader's term"}},
     {&kOldTermCommit},
     "A leader that sends all old entries and its own in one append hides that mistake. To test "
     "the rule, limit an append to 64 entries or fewer."},
    {"Retry",
     "Section 5.3",
     "\"the leader retries AppendEntries RPCs indefinitely\"",
     {{retry_catch_up, "retry.catch_up",
       "a follower gets entries that were committed without it"}}},
    {"Persistent log",
     "Figure 2",
     "the log survives a restart",
     {{restart_log, "restart.log", "a node restarts with committed entries, and relies on them"}},
     {&kPersistentState}},
    {"Sync before reply",
     "Figure 2",
     "persistent state is \"Updated on stable storage before responding to RPCs\"",
     {{sync_before_ack, "sync.before_ack", "a follower stores new entries"}},
     {&kEarlyAck, &kVoteNotDurable}},
    {"InstallSnapshot",
     "Figure 13",
     "a follower whose log lacks the last entry of a snapshot discards that log, and loads the "
     "snapshot",
     {{snapshot_installed, "snapshot.installed",
       "a follower needs entries that the leader has compacted"},
      {snapshot_over_conflict, "snapshot.over_conflict",
       "its log reaches the snapshot's last index, with another term", kSpecialCase}}},
    {"Snapshot recovery",
     "Section 7",
     "a snapshot stands for the entries that it replaces",
     {{snapshot_restart, "snapshot.restart", "a node restarts from a snapshot"}}},
    {"Membership change",
     "Section 6",
     "\"a server always uses the latest configuration in its log\"",
     {{members_change, "members.change", "a leader appends a change"},
      {members_new_quorum, "members.new_quorum",
       "a leader commits with a quorum that the first voters would not have"}},
     {&kTooEarly}},
    {"Read needs a quorum",
     "Section 8",
     "\"a leader must check whether it has been deposed before processing a read-only request\"",
     {{read_deposed_leader, "read.deposed_leader",
       "a deposed leader that does not know it is asked for a key that its successor has written"}},
     {&kReadQuorum}},
    {"Read needs a commit",
     "Section 8",
     "\"a leader must have the latest information on which entries are committed\"",
     {{read_new_leader, "read.new_leader",
       "a read of a written key reaches a leader before its first commit"}},
     {&kReadOwnTerm}},
    {"PreVote",
     "Dissertation, 9.6",
     "a node that hears its leader grants no pre-vote",
     {{pre_vote_leader_alive, "pre_vote.leader_alive",
       "a pre-vote reaches a follower whose leader is alive"}}},
    {"Leadership transfer",
     "Dissertation, 3.10",
     "the target of a transfer starts an election at once",
     {{transfer_timeout_now, "transfer.timeout_now", "TimeoutNow reaches a follower"}}},
};

}  // namespace

const std::vector<RaftRule>& raft_rules() {
  return kRaftRules;
}

std::span<const Situation> all_situations() {
  static const std::vector<Situation> kAll = [] {
    std::vector<Situation> all;
    for (const RaftRule& rule : kRaftRules) {
      for (const Situation& situation : rule.situations) {
        RAFT_ASSERT(static_cast<std::size_t>(situation.point) == all.size());
        all.push_back(situation);
      }
    }
    RAFT_ASSERT(all.size() == kPointCount);
    return all;
  }();
  return kAll;
}

std::span<const Situation> situations_and_cells() {
  static const std::vector<Situation> kAll = [] {
    std::vector<Situation> all(std::from_range, all_situations());
    for (const Cell& cell : all_cells())
      if (cell.can_occur()) all.push_back({cell.point, cell.id, cell.text});
    return all;
  }();
  return kAll;
}

const Situation& situation_of(Point point) {
  const auto found = std::ranges::find(situations_and_cells(), point, &Situation::point);
  RAFT_ASSERT(found != situations_and_cells().end());
  return *found;
}

std::optional<Point> find_point(std::string_view id) {
  const auto found = std::ranges::find(situations_and_cells(), id, &Situation::id);
  return found == situations_and_cells().end() ? std::nullopt : std::optional(found->point);
}

std::vector<Point> RaftRule::points() const {
  std::vector<Point> all;
  all.reserve(situations.size());
  for (const Situation& situation : situations)
    all.push_back(situation.point);
  for (const Cell& cell : all_cells())
    if (cell.age == cells) all.push_back(cell.point);
  return all;
}

}  // namespace checks
