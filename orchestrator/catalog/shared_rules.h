// SPDX-License-Identifier: Apache-2.0
// The rules that more than one file reports or names.
#pragma once

#include "orchestrator/catalog/rule.h"

namespace checks {

inline const Rule kCrashed{"no_crash.crashed", Rule::safety, "Robustness",
                           "no node crashes, fails an assertion, or exits on its own.",
                           by::kWipe | by::kDiskFault};
inline const Rule kUnmet{"expectations.unmet", Rule::safety, "The scenario",
                         "each step meets its expectation.", by::kWipe | by::kUnclearReply};
inline const Rule kClerksFailed{
    "expectations.clerks_failed", Rule::safety, "The kind",
    "its clerks do not crash, and the service keeps its contract with them."};
inline const Rule kTermFell{"election_safety.term_fell", Rule::safety, "Figure 2",
                            "a node never returns to an earlier term.",
                            by::kForgetting | by::kDeparture};
inline const Rule kTwoLeaders{"election_safety.two_leaders", Rule::safety, "Figure 3",
                              "each term has at most one leader.",
                              by::kLossOnNode | by::kDeparture};
inline const Rule kTwoVotes{"election_safety.two_votes", Rule::safety, "Section 5.2",
                            "a node votes for at most one candidate in a term.",
                            by::kForgetting | by::kDeparture};
inline const Rule kMissingEntry{"leader_completeness.missing_entry", Rule::safety, "Figure 3",
                                "a leader has every entry that was committed in an earlier term.",
                                by::kForgetting | by::kDeparture};
inline const Rule kOldTermCommit{"commit_safety.old_term", Rule::safety, "Section 5.4.2",
                                 "a leader counts replicas only for entries of its own term.",
                                 by::kWipe | by::kDeparture};
inline const Rule kEarlyAck{"acknowledged_when_durable.early_ack",
                            Rule::safety,
                            "Figure 2",
                            "a leader counts only durable replicas.",
                            by::kWipe | by::kDeparture,
                            on::kSurvivingPowerLoss};
inline const Rule kNoCommitQuorum{"commit_safety.no_quorum", Rule::safety, "Section 5.3",
                                  "a leader commits only entries that a quorum has.",
                                  by::kWipe | by::kDeparture};
inline const Rule kTooEarly{"configuration_changes.too_early", Rule::safety, "Section 6",
                            "a leader first commits the previous change, and an entry of its term.",
                            by::kForgetting | by::kDeparture};
inline const Rule kReadQuorum{
    "conformance.read_index", Rule::safety, "ReadIndex (dissertation, 6.4, paraphrased)",
    "the leader issues a round of heartbeats and waits for a majority to acknowledge them; then "
    "the read waits for the state machine to advance at least as far as the readIndex.",
    by::kWipe | by::kDeparture};
inline const Rule kReadOwnTerm{"conformance.read_own_term", Rule::safety,
                               "ReadIndex (dissertation, 6.4)",
                               "\"If the leader has not yet marked an entry from its current term "
                               "committed, it waits until it has done so.\"",
                               by::kWipe | by::kDeparture};
inline const Rule kUpToDate{
    "conformance.up_to_date", Rule::safety, "Up-to-date (section 5.4.1)",
    "\"If the logs have last entries with different terms, then the log with the "
    "later term is more up-to-date. If the logs end with the same term, then "
    "whichever log is longer is more up-to-date.\"",
    by::kForgetting | by::kDeparture};
inline const Rule kPersistentState{
    "conformance.persistent_state", Rule::safety,
    "Persistent state (Figure 2 and section 5.3, paraphrased)",
    "log indexes are consecutive, terms never decrease, and durable state survives a crash.",
    by::kForgetting | by::kDeparture};
inline const Rule kPreviousEntry{
    "conformance.previous_entry", Rule::safety, "AppendEntries (Figure 2, section 5.3)",
    "\"Reply false if log doesn't contain an entry at prevLogIndex whose term matches "
    "prevLogTerm\".",
    by::kForgetting | by::kDeparture};
inline const Rule kConflictingEntry{
    "conformance.conflict", Rule::safety, "AppendEntries (Figure 2, section 5.3)",
    "\"If an existing entry conflicts with a new one (same index but different "
    "terms), delete the existing entry and all that follow it\"; without a "
    "conflict, nothing is deleted (students' guide).",
    by::kForgetting | by::kDeparture};
inline const Rule kMatchIndex{
    "conformance.match_index", Rule::safety, "matchIndex (Figure 2)",
    "\"index of highest log entry known to be replicated on server (initialized to 0, increases "
    "monotonically)\"; only a positive acknowledgement advances it, and only a rejection moves "
    "nextIndex back (students' guide).",
    by::kForgetting | by::kDeparture};
inline const Rule kEarlyReply{"commit_safety.early_reply",
                              Rule::safety,
                              "Section 5.3",
                              "a write is acknowledged only when a quorum has stored its entry.",
                              by::kWipe | by::kDeparture,
                              on::kSurvivingFailover};
inline const Rule kUncommittedRead{
    "commit_safety.uncommitted_read",
    Rule::safety,
    "Section 5.3",
    "a node applies only committed entries, so a read shows no value that a quorum lacks.",
    by::kWipe | by::kDeparture,
    on::kSurvivingFailover};
inline const Rule kVoteNotDurable{"election_safety.vote_not_durable",
                                  Rule::safety,
                                  "Figure 2",
                                  "a term and a vote are durable before they are used.",
                                  by::kWipe | by::kDeparture,
                                  on::kSurvivingPowerLoss};
inline const Rule kNoVoteQuorum{"election_safety.no_quorum", Rule::safety, "Section 5.2",
                                "a leader has a quorum of votes.", by::kWipe | by::kDeparture};
inline const Rule kWinnerLeads{
    "conformance.majority_of_votes", Rule::safety, "Candidates (Figure 2, section 5.2)",
    "\"If votes received from majority of servers: become leader\"; a majority of the voters in "
    "its configuration (section 6).",
    by::kWipe | by::kDeparture};
inline const Rule kLogsDiffer{
    "log_matching.logs_differ", Rule::safety, "Figure 3",
    "logs that share an index and its term are identical up to that entry.",
    by::kForgetting | by::kDeparture};
inline const Rule kLostRegisterWrite{
    "acknowledged_writes_survive.lost_write", Rule::safety, "Section 5.3",
    "every acknowledged write can be read after the faults have ended.", by::kAnyLoss};
inline const Rule kUnwrittenValue{"only_written_values.never_written", Rule::safety, "Registers",
                                  "a read returns only what clients have written.", by::kNothing};
inline const Rule kCommitFell{"commit_safety.commit_fell", Rule::safety, "Figure 2",
                              "in another tool's trace, a commit index never decreases."};
inline const Rule kBeyondLog{"commit_safety.beyond_log", Rule::safety, "Figure 2",
                             "in another tool's trace, a node commits only within its log."};

inline const Rule kLeaderStays{"liveness.leader_stays",
                               Rule::timing,
                               "Dissertation, 6.2",
                               "a leader that no quorum can answer steps down.",
                               by::kWipe,
                               on::kResignation};
inline const Rule kHung{"no_crash.hung", Rule::timing, "Robustness",
                        "a node stops when it is asked to.",
                        by::kWipe | by::kDiskFault | by::kSlowNode};
inline const Rule kMemberDown{"convergence.member_down", Rule::timing, "Recovery (section 2)",
                              "a member that served clients before the faults does so after them.",
                              by::kWipe | by::kOwnDamage | by::kUnclearReply};
inline const Rule kMemberBehind{"convergence.member_behind", Rule::timing, "Recovery (section 2)",
                                "a member that is healthy again catches up.",
                                by::kWipe | by::kOwnDamage | by::kUnclearReply};

inline const Rule kForbiddenText{
    "forbidden_output.printed", Rule::safety, "The kind",
    "a server prints no sanitizer report, and no line that its kind forbids.",
    by::kWipe | by::kListedFault};

// The detail of an early reply that had a quorum, but for the leader's own fsync.
inline constexpr std::string_view kBeforeLeadersSync = "before the leader's sync";

// Whether only a power loss can turn the violation into harm.
inline bool is_about_syncs(std::string_view rule, std::string_view detail) {
  return rule == kEarlyAck.id || rule == kVoteNotDurable.id || detail == kBeforeLeadersSync;
}

}  // namespace checks
