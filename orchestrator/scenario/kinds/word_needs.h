// SPDX-License-Identifier: Apache-2.0
// What the words of the scenario language need from a kind, beyond capabilities.h. The function
// that describes a word names its need (Form::needs), and kind_needs.cpp asks the kinds.
#pragma once

#include <utility>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"

namespace scenario::can {

inline constexpr std::string_view kNoLabels = "does not label its messages";
inline constexpr std::string_view kOwnIndexes = "numbers its entries in its own way";
inline constexpr std::string_view kOwnClock = "is a program with its own clock";
inline constexpr std::string_view kUnseen =
    "is a server, whose terms and messages squall does not see";

// Roles, terms and logs.
inline constexpr Capability kShowsRoles{[](Kind k) { return reports_roles(k) || k.has_wire(); },
                                        "reports no roles", advice::roles};
// Of the targets `leader`, `follower` and `followers`, which squall can guess to aim a fault.
inline constexpr Capability kNamesByRole = kShowsRoles;
inline constexpr Capability kShowsElections{
    [](Kind k) { return !k.speaks.is_polled || k.has_wire(); }, kUnseen, advice::wire};
inline constexpr Capability kShowsEntries{[](Kind k) { return has(k, kApplied) || k.has_wire(); },
                                          kApplied.lack, advice::wire};
inline constexpr Capability kTakesEntries{
    [](Kind k) { return has(k, kApplied) || k.takes_requests(); }, kRequests.lack,
    advice::requests};
inline constexpr Capability kShowsLog{[](Kind k) { return k.has_store() || k.has_wire(); },
                                      kKeepsLog, advice::wire};
inline constexpr Capability kSizes{
    [](Kind k) { return k.has_store() || lists(k.evidence, "sizes"); }, kKeepsLog};
inline constexpr Capability kIndexes{
    [](Kind k) { return lists(k.serves, "log_indexes") || k.has_wire(); }, kOwnIndexes,
    advice::wire};
inline constexpr Capability kPredictableIndexes{[](Kind k) { return !k.has_wire(); }, kOwnIndexes};
inline constexpr Capability kTermNumbers{
    [](Kind k) { return lists(k.serves, "terms") || k.has_wire(); },
    "numbers its terms in its own way", advice::wire};

// Messages.
inline constexpr Capability kLabels{
    [](Kind k) { return lists(k.serves, "message_types") || k.has_wire(); }, kNoLabels,
    advice::wire};
inline constexpr Capability kOwnLabels{[](Kind k) { return lists(k.serves, "message_types"); },
                                       kNoLabels};
inline constexpr Capability kShowsReplies{
    [](Kind k) { return !k.speaks.sends_packets || k.has_wire(); }, kUnseen, advice::wire};
inline constexpr Capability kSelectsEntries{[](Kind k) { return has(k, kCauses) || k.has_wire(); },
                                            kCauses.lack};
inline constexpr Capability kSelectsPreVotes{
    [](Kind k) { return has(k, kPreVote) || k.has_wire(); }, kPreVote.lack, kPreVote.remedy};
inline constexpr Capability kSingleMessages{
    [](Kind k) { return !k.has_wire(); },
    "uses TCP, which cannot repeat or reorder one message. 'fault: hold' stalls the "
    "connection at the message, and 'fault: loss' breaks it there"};

// Clients.
inline constexpr Capability kPlainClients{[](Kind k) { return !k.has_clerks(); },
                                          "has clerks of its own, which choose the node and retry"};
inline constexpr Capability kReadsAnywhere{
    [](Kind k) { return lists(k.settings, "reads") || !k.has_store(); }, "reads through the log"};
inline constexpr Capability kSelectsReads{
    [](Kind k) { return has(k, kReadsAnywhere) || k.has_wire(); }, kReadsAnywhere.lack};
inline constexpr Capability kReads{[](Kind k) { return has(k, kRead) || !k.takes_requests(); },
                                   "has no read"};
inline constexpr Capability kWritesOnce{
    [](Kind k) { return k.sessions || k.speaks.gets_requests_once; }, kNoSessions};
// Of `fault: duplicate` on the links of clients.
inline constexpr Capability kCopiedRequests{[](Kind k) { return k.sessions; }, "has no sessions"};
inline constexpr Capability kTextValues{
    [](Kind k) { return k.speaks.has_texts || k.speaks.has_driver; },
    "speaks lin-kv, whose values are integers"};
inline constexpr Capability kHugeValues{[](Kind k) { return k.speaks.is_binary(); },
                                        "takes values of at most 1048576 bytes"};
static_assert(node::kMaxValue == 1'048'576);
inline constexpr Capability kFailedCasValue{
    [](Kind k) { return k.speaks.has_texts; },
    "does not return the value that a failed cas has found"};
inline constexpr Capability kFailedCas{
    [](Kind k) { return k.speaks.has_texts || k.speaks.has_driver; },
    "speaks lin-kv, where a failed cas returns no value"};
inline constexpr Capability kLearnerRequests{[](Kind k) { return !k.server().spec.has_client; },
                                             "has no request for learners", advice::learners};

// From 2025 on the lab's service has a conditional put in place of the append, and so have its
// tests.
inline bool swaps_for_appends(Kind kind) {
  return kind.has_clerks() && !has(kind, kAppend) && has(kind, kCas);
}
inline constexpr Capability kAppendWorkload{
    [](Kind k) { return has(k, kAppend) || swaps_for_appends(k); }, kAppend.lack, kAppend.remedy};

inline constexpr Capability kWatchJumps{
    [](Kind k) { return lists(k.server().watches, "any_revision"); },
    "does not list any_revision in its watches", advice::watches};
inline constexpr Capability kWatchProgress{
    [](Kind k) { return lists(k.server().watches, "progress"); },
    "does not list progress in its watches", advice::watches};
inline constexpr Capability kWatchSlowReads{
    [](Kind k) { return lists(k.server().watches, "slow_reads"); },
    "does not list slow_reads in its watches", advice::watches};

template <std::size_t Action>
inline constexpr Capability kAdministers{
    [](Kind k) { return lists(k.server().administration, workloads::kAdministration[Action]); },
    "does not list it in its administration", advice::administration};
// In the order of workloads::kAdministration.
inline constexpr std::array<Capability, workloads::kAdministration.size()> kAdministration{
    kAdministers<0>, kAdministers<1>, kAdministers<2>, kAdministers<3>, kAdministers<4>};

// Faults.
inline constexpr Capability kRepeatsFirstStart{
    [](Kind k) {
      const node::ServerSpec& spec = k.server().spec;
      const auto bootstraps = [](const node::ServerProcess& one) { return !one.bootstrap.empty(); };
      return spec.starts == node::Starts::together && spec.initiate.empty() &&
             spec.formed.empty() && std::ranges::none_of(spec.processes, bootstraps);
    },
    "forms its cluster by commands that run only once"};
inline constexpr Capability kOwnAddresses{
    [](Kind k) { return !k.server().spec.layout.is_on_loopback; },
    "has all its nodes on the loopback address"};
inline constexpr Capability kElects{
    [](Kind k) {
      return (k.speaks.takes_time && lists(k.serves, "elect")) || has_steerable_timers(k);
    },
    "may not vote while its timers are frozen", advice::steered_clocks};
inline constexpr Capability kPersists{[](Kind k) { return k.persists; }, "persists nothing",
                                      advice::persistence};
inline constexpr Capability kOwnDisk{[](Kind k) { return k.program().has_disk; },
                                     "has no disk of its own"};
inline constexpr Capability kFrozenTimers{
    [](Kind k) { return k.speaks.takes_time || has_steerable_timers(k); }, kOwnClock,
    advice::steered_clocks};
inline constexpr Capability kWrongClock{
    [](Kind k) { return k.speaks.takes_time || is_scheduled(k); }, kOwnClock};
inline constexpr Capability kCopiedMessages{
    [](Kind k) { return k.sessions || k.speaks.sends_packets || lists(k.serves, "duplicates"); },
    "has no sessions, so it would execute a forwarded request twice"};

inline constexpr auto kOfFaults = std::to_array<std::pair<squall::FaultNeed, const Capability*>>(
    {{squall::FaultNeed::persistence, &kPersists},
     {squall::FaultNeed::own_disk, &kOwnDisk},
     {squall::FaultNeed::time_from_squall, &kFrozenTimers},
     {squall::FaultNeed::clock_from_squall, &kWrongClock},
     {squall::FaultNeed::duplicate_detection, &kCopiedMessages}});

}  // namespace scenario::can

namespace scenario {

// Of the key `log_index`. With `is_expected`, a new command must get that index.
inline void index_needs(Form& f, bool is_expected) {
  f.needs("log_index", can::kPlainClients);
  if (is_expected) f.needs("log_index", can::kPredictableIndexes);
  f.needs("log_index", can::kIndexes);
}

// Of a key that submits commands, or asks who has applied them.
inline void entry_needs(Form& f, std::string_view key) {
  f.needs(key, can::kShowsEntries);
  f.needs(key, can::kTakesEntries);
}

inline void value_size_needs(Form& f, std::size_t bytes) {
  if (bytes > node::kMaxValue) f.needs("value_size", can::kHugeValues);
  if (bytes > 0) f.needs("value_size", can::kTextValues);
}

}  // namespace scenario
