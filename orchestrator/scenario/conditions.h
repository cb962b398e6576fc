// SPDX-License-Identifier: Apache-2.0
// The conditions of `wait_for`, `expect` and `when`. A condition is a struct with its parameters:
//   - kWord, the key that it has in a scenario;
//   - targets(), if some of its parameters are targets; they are resolved when the step starts;
//   - its keys in conditions.cpp;
//   - its meaning, in words and as a judgement, in orchestrator/run/condition_rules.h.
// A node is connected if it is up and not isolated.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/protocol/protocol.h"
#include "orchestrator/scenario/target.h"
#include "proxy/selection.h"
#include "proxy/wire/envelope.h"

namespace scenario {

using Targets = std::vector<const Target*>;

struct LeaderCondition {
  static constexpr std::string_view kWord = "leader";
  enum class Kind : std::uint8_t {
    one,     // a connected node leads (checkOneLeader of the lab)
    stable,  // and every connected member follows it in its term
    none,    // no connected node leads
  };
  Kind kind = Kind::one;
  std::optional<Target> is{};      // the leader is one of these
  std::optional<Target> is_not{};  // the leader is none of these
  std::optional<raft::Term> term{};

  Targets targets() const {
    Targets all;
    if (is) all.push_back(&*is);
    if (is_not) all.push_back(&*is_not);
    return all;
  }
  friend bool operator==(const LeaderCondition&, const LeaderCondition&) = default;
};

// All connected members are in the same term (checkTerms of the lab).
struct TermsEqualCondition {
  static constexpr std::string_view kWord = "terms";
  friend bool operator==(const TermsEqualCondition&, const TermsEqualCondition&) = default;
};

// The number of nodes that applied this index, including nodes that are down (nCommitted of the
// lab).
struct AppliedCondition {
  static constexpr std::string_view kWord = "applied";
  raft::Index log_index{};
  unsigned at_least = 0;
  std::optional<unsigned> exactly{};
  friend bool operator==(const AppliedCondition&, const AppliedCondition&) = default;
};

// An entry of the log: whether nodes have it, and whether it is committed.
struct EntryCondition {
  static constexpr std::string_view kWord = "entry";
  raft::Index log_index{};  // 0: the last entry of each node in `in`
  std::optional<Target> in{};
  std::optional<bool> committed{};

  Targets targets() const { return in ? Targets{&*in} : Targets{}; }
  friend bool operator==(const EntryCondition&, const EntryCondition&) = default;
};

// All members are up, have the same committed configuration and applied index, and equal state
// digests.
struct ConvergedCondition {
  static constexpr std::string_view kWord = "converged";
  friend bool operator==(const ConvergedCondition&, const ConvergedCondition&) = default;
};

// This node was the first candidate of the term.
struct StartedElectionCondition {
  static constexpr std::string_view kWord = "started_election";
  Target node{};
  raft::Term term{};

  Targets targets() const { return {&node}; }
  friend bool operator==(const StartedElectionCondition&,
                         const StartedElectionCondition&) = default;
};

// The number of operations that nodes acknowledged to clients since a fault started.
struct AcknowledgedCondition {
  static constexpr std::string_view kWord = "acknowledged";
  Target by{};
  std::string since{};  // the fault's id
  // Acknowledgements this soon after the fault do not count: their entries were committed before.
  Duration after{100'000};
  unsigned at_least = 0;
  std::optional<unsigned> at_most{};

  Targets targets() const { return {&by}; }
  friend bool operator==(const AcknowledgedCondition&, const AcknowledgedCondition&) = default;
};

// The latest committed configuration has exactly these members and is not joint.
struct MembersCondition {
  static constexpr std::string_view kWord = "voters";
  std::vector<raft::NodeId> voters{};    // ascending
  std::vector<raft::NodeId> learners{};  // ascending
  friend bool operator==(const MembersCondition&, const MembersCondition&) = default;
};

// The latest snapshot of each of these nodes covers this index.
struct SnapshotCondition {
  static constexpr std::string_view kWord = "snapshot";
  Target of{};
  raft::Index log_index{};

  Targets targets() const { return {&of}; }
  friend bool operator==(const SnapshotCondition&, const SnapshotCondition&) = default;
};

// No node that is up has seen a higher term. Fails if nodes start one election after the other.
struct TermAtMostCondition {
  static constexpr std::string_view kWord = "term_at_most";
  raft::Term term{};
  friend bool operator==(const TermAtMostCondition&, const TermAtMostCondition&) = default;
};

// The number of messages of a type delivered since the run began, without replies.
struct MessagesCondition {
  static constexpr std::string_view kWord = "messages";
  proxy::MessageType type = proxy::MessageType::append_entries;
  unsigned at_least = 0;
  std::optional<unsigned> at_most{};
  friend bool operator==(const MessagesCondition&, const MessagesCondition&) = default;
};

// The number of messages that a fault of the network has affected since the run began.
struct AffectedCondition {
  static constexpr std::string_view kWord = "affected";
  std::string by{};  // the fault's id
  unsigned at_least = 0;
  std::optional<unsigned> at_most{};
  friend bool operator==(const AffectedCondition&, const AffectedCondition&) = default;
};

// The number of replies with this error that clients received since the run began.
struct ErrorsCondition {
  static constexpr std::string_view kWord = "errors";
  node::ClientError type = node::ClientError::not_leader;
  unsigned at_least = 0;
  std::optional<unsigned> at_most{};
  friend bool operator==(const ErrorsCondition&, const ErrorsCondition&) = default;
};

// One of these nodes logs this event after the step has started.
struct EventCondition {
  static constexpr std::string_view kWord = "event";
  std::string type{};  // of node::logged_events()
  std::optional<Target> by{};

  Targets targets() const { return by ? Targets{&*by} : Targets{}; }
  friend bool operator==(const EventCondition&, const EventCondition&) = default;
};

// The messages of a link fault or a condition; empty means all.
struct LinkSelector {
  std::optional<Target> src{};
  std::optional<Target> dst{};
  proxy::Selection selection{};
  friend bool operator==(const LinkSelector&, const LinkSelector&) = default;
};

// Such a message enters the network after the step has started.
struct MessageCondition {
  static constexpr std::string_view kWord = "message";
  LinkSelector link{};

  Targets targets() const {
    Targets all;
    if (link.src) all.push_back(&*link.src);
    if (link.dst) all.push_back(&*link.dst);
    return all;
  }
  friend bool operator==(const MessageCondition&, const MessageCondition&) = default;
};

using Condition =
    std::variant<LeaderCondition, TermsEqualCondition, AppliedCondition, EntryCondition,
                 ConvergedCondition, StartedElectionCondition, AcknowledgedCondition,
                 MembersCondition, SnapshotCondition, TermAtMostCondition, MessagesCondition,
                 AffectedCondition, ErrorsCondition, EventCondition, MessageCondition>;

Targets targets_of(const Condition& condition);

}  // namespace scenario
