// SPDX-License-Identifier: Apache-2.0
// The rules that more than one file reports or names.
#pragma once

#include "orchestrator/checks/policy/rule.h"

namespace checks {

inline const Rule kCrashed{"no_crash.crashed", Rule::safety, "Robustness",
                           "no node crashes, fails an assertion, or exits on its own.",
                           by::kWipe | by::kDiskFault};
inline const Rule kUnmet{"expectations.unmet", Rule::safety, "The scenario",
                         "each step meets its expectation."};
inline const Rule kClerksFailed{
    "expectations.clerks_failed", Rule::safety, "The kind",
    "its clerks do not crash, and the service keeps its contract with them."};
inline const Rule kTermFell{"election_safety.term_fell", Rule::safety, "Figure 2",
                            "a node never returns to an earlier term."};
inline const Rule kTwoLeaders{"election_safety.two_leaders", Rule::safety, "Figure 3",
                              "each term has at most one leader.", by::kLossOnNode};
inline const Rule kTwoVotes{"election_safety.two_votes", Rule::safety, "Section 5.2",
                            "a node votes for at most one candidate in a term."};
inline const Rule kMissingEntry{"leader_completeness.missing_entry", Rule::safety, "Figure 3",
                                "a leader has every entry that was committed in an earlier term."};
inline const Rule kOldTermCommit{"commit_safety.old_term", Rule::safety, "Section 5.4.2",
                                 "a leader counts replicas only for entries of its own term."};
inline const Rule kCommitFell{"commit_safety.commit_fell", Rule::safety, "Figure 2",
                              "in another tool's trace, a commit index never decreases."};
inline const Rule kBeyondLog{"commit_safety.beyond_log", Rule::safety, "Figure 2",
                             "in another tool's trace, a node commits only within its log."};

inline const Rule kHung{"no_crash.hung", Rule::timing, "Robustness",
                        "a node stops when it is asked to.",
                        by::kWipe | by::kDiskFault | by::kSlowNode};
inline const Rule kMemberDown{"convergence.member_down", Rule::timing, "Recovery (section 2)",
                              "a member that served clients before the faults does so after them.",
                              by::kWipe | by::kOwnDamage};
inline const Rule kMemberBehind{"convergence.member_behind", Rule::timing, "Recovery (section 2)",
                                "a member that is healthy again catches up.",
                                by::kWipe | by::kOwnDamage};

inline const Rule kForbiddenText{
    "forbidden_output.printed", Rule::safety, "The kind",
    "a server prints no sanitizer report, and no line that its kind forbids.",
    by::kWipe | by::kListedFault};

}  // namespace checks
