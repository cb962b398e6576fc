// SPDX-License-Identifier: Apache-2.0
// The ids of the rules that are judged from the clients' history. docs/reference/rules.md explains
// them. Users list known failures by these ids, so none may change.
#pragma once

#include <string_view>

namespace checks::rules {

inline constexpr std::string_view kLostWrite = "acknowledged_writes_survive.lost_write";
inline constexpr std::string_view kStaleRead = "no_stale_read.stale_read";
inline constexpr std::string_view kNotLinearizable = "linearizable.no_order";
inline constexpr std::string_view kWrongLogOrder = "linearizable.log_order";
inline constexpr std::string_view kExtraEffect = "exactly_once.extra_effect";
inline constexpr std::string_view kUnwrittenValue = "only_written_values.never_written";
inline constexpr std::string_view kRepeatedWrite = "only_written_values.repeated_write";
inline constexpr std::string_view kAnswersDiffer = "convergence.answers_differ";
inline constexpr std::string_view kNoService = "convergence.no_service";
inline constexpr std::string_view kUnavailable = "liveness.unavailable";

inline constexpr std::string_view kLostElement = "set.lost_write";
inline constexpr std::string_view kElementLostOnNode = "set.lost_on_node";
inline constexpr std::string_view kUnwrittenElement = "set.never_written";
inline constexpr std::string_view kDuplicatedElement = "set.duplicated";
inline constexpr std::string_view kFailedAddTookEffect = "set.failed_add";
inline constexpr std::string_view kResurrectedElement = "set.resurrected";
inline constexpr std::string_view kStaleSetRead = "set.stale_read";

inline constexpr std::string_view kLostAppend = "transactions.lost_append";
inline constexpr std::string_view kAppendLostOnNode = "transactions.lost_on_node";
inline constexpr std::string_view kUnwrittenAppend = "transactions.never_written";
inline constexpr std::string_view kAbortedRead = "transactions.aborted_read";
inline constexpr std::string_view kDuplicatedAppend = "transactions.duplicated_append";
inline constexpr std::string_view kIntermediateRead = "transactions.intermediate_read";
inline constexpr std::string_view kIncompatibleOrders = "transactions.incompatible_orders";
inline constexpr std::string_view kInternalInconsistency = "transactions.internal_inconsistency";
inline constexpr std::string_view kReorderedAppends = "transactions.reordered_appends";
inline constexpr std::string_view kCycle = "transactions.cycle";
inline constexpr std::string_view kRealTimeCycle = "transactions.real_time_cycle";

inline constexpr std::string_view kTokenGoesBack = "locks.token_goes_back";
inline constexpr std::string_view kOutdatedToken = "locks.outdated_token";
inline constexpr std::string_view kLeaseEndsEarly = "locks.lease_ends_early";
inline constexpr std::string_view kLeaseNeverEnds = "locks.lease_never_ends";
inline constexpr std::string_view kReleaseIgnored = "locks.release_ignored";

inline constexpr std::string_view kUnwrittenEvent = "watch.never_written";
inline constexpr std::string_view kEventOfFailedWrite = "watch.failed_write";
inline constexpr std::string_view kWatchersDisagree = "watch.disagreement";
inline constexpr std::string_view kEventOutOfOrder = "watch.out_of_order";
inline constexpr std::string_view kRepeatedEvent = "watch.repeated_event";
inline constexpr std::string_view kEventOfRepeatedWrite = "watch.repeated_write";
inline constexpr std::string_view kSilentWatch = "watch.silent";
inline constexpr std::string_view kMissingEvent = "watch.missing_event";
inline constexpr std::string_view kEarlyProgress = "watch.early_progress";
inline constexpr std::string_view kRevisionGoesBack = "watch.revision_goes_back";

// These are judged from what servers report about themselves.
inline constexpr std::string_view kReplicasDiffer = "state_machine_safety.replicas_differ";
inline constexpr std::string_view kTwoNamedLeaders = "election_safety.two_leaders";
inline constexpr std::string_view kForbiddenText = "forbidden_output.printed";
inline constexpr std::string_view kFailedAssertion = "forbidden_output.assertion";

}  // namespace checks::rules
