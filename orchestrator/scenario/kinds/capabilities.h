// SPDX-License-Identifier: Apache-2.0
// What a node kind can do. Each capability is one constant, with the test for it, the reason that a
// refusal gives, and the lines of a server's file that provide it. A suite folds its skips by those
// lines.
#pragma once

#include <algorithm>
#include <string_view>

#include "orchestrator/scenario/kinds/advice.h"
#include "orchestrator/scenario/kinds/kind.h"

namespace scenario {

struct Capability {
  bool (*is_met)(const NodeKind&);
  std::string_view lack{};                      // completes "the kind libraft ..."
  Advice (*remedy)(const NodeKind&) = nullptr;  // null: no server can have it
};

inline bool has(const NodeKind& kind, const Capability& capability) {
  return capability.is_met(kind);
}

namespace can {

using Kind = const NodeKind&;

inline bool lists(const NodeKind::Words& words, std::string_view one) {
  return std::ranges::any_of(words,
                             [one](const auto& word) { return word == one || word == "all"; });
}

inline constexpr std::string_view kKeepsLog = "keeps its log and its store to itself";
inline constexpr std::string_view kNoSessions =
    "has no sessions, so it would execute a repeated request twice";

// Evidence.
inline constexpr Capability kRoles{[](Kind k) { return lists(k.evidence, "roles"); }};
inline constexpr Capability kLeader{[](Kind k) { return lists(k.evidence, "leader"); }};
inline constexpr Capability kTerms{[](Kind k) { return lists(k.evidence, "terms"); }};
inline constexpr Capability kCommits{[](Kind k) { return lists(k.evidence, "commits"); }};
inline constexpr Capability kReplicas{[](Kind k) { return lists(k.evidence, "replicas"); }};
inline constexpr Capability kApplied{[](Kind k) { return lists(k.evidence, "applied"); },
                                     "reports no applied entries"};
inline constexpr Capability kCauses{[](Kind k) { return lists(k.evidence, "causes"); },
                                    "does not report every event"};
inline constexpr Capability kStore{[](Kind k) { return k.has_store(); }, kKeepsLog};
inline constexpr Capability kWire{[](Kind k) { return k.has_wire(); }, "has no decoder",
                                  advice::wire};

// Requests.
inline constexpr Capability kRequests{[](Kind k) { return k.takes_requests(); }, "has no driver",
                                      advice::requests};
inline constexpr Capability kCreates{[](Kind k) { return k.speaks.has_driver; }};
inline constexpr Capability kSessions{[](Kind k) { return k.sessions; }, kNoSessions};
inline constexpr Capability kDeduplicates{[](Kind k) { return k.server().spec.deduplicates; }};
inline constexpr Capability kRetries{
    [](Kind k) { return has(k, kSessions) || has(k, kDeduplicates); }, kNoSessions,
    advice::sessions};
inline constexpr Capability kRead{[](Kind k) { return lists(k.operations, "read"); }};
inline constexpr Capability kCas{[](Kind k) { return lists(k.operations, "cas"); }, "has no cas",
                                 advice::cas};
inline constexpr Capability kAppend{[](Kind k) { return lists(k.operations, "append"); },
                                    "has no append", advice::append};
inline constexpr Capability kDelete{[](Kind k) { return lists(k.operations, "delete"); },
                                    "has no delete", advice::deletes};
inline constexpr Capability kMembers{[](Kind k) { return lists(k.serves, "members"); },
                                     "does not change its members", advice::members};
inline constexpr Capability kLearners{[](Kind k) { return lists(k.serves, "learners"); }};
inline constexpr Capability kTransfer{[](Kind k) { return lists(k.serves, "transfer"); },
                                      "does not transfer leadership", advice::transfer};

// Settings. A scenario can choose them, or the kind has a fixed value.
inline constexpr Capability kElectionTimeout{
    [](Kind k) { return lists(k.settings, "election_timeout"); }};
inline constexpr Capability kSnapshotThreshold{
    [](Kind k) { return lists(k.settings, "snapshot_threshold"); }};
inline constexpr Capability kSnapshots{
    [](Kind k) { return has(k, kSnapshotThreshold) || k.server().fixed.snapshot_threshold > 0; },
    "does not say when it takes a snapshot", advice::snapshots};
inline constexpr Capability kPreVote{
    [](Kind k) { return lists(k.settings, "pre_vote") || k.server().fixed.pre_vote; },
    "has no PreVote", advice::pre_vote};
inline constexpr Capability kNoPreVote{[](Kind k) { return !k.server().fixed.pre_vote; },
                                       "cannot turn PreVote off"};
inline constexpr Capability kCheckQuorum{
    [](Kind k) {
      return lists(k.settings, "check_quorum") ||
             (k.speaks.is_binary() && k.server().promises.leader_resigns);
    },
    "has no CheckQuorum", advice::resignation};
inline constexpr Capability kNoCheckQuorum{
    [](Kind k) { return !k.speaks.is_binary() || !k.server().promises.leader_resigns; },
    "cannot turn CheckQuorum off"};

}  // namespace can
}  // namespace scenario
