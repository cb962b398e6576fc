// SPDX-License-Identifier: Apache-2.0
// The conditions of `wait_for`, `expect` and `when`. A condition is a struct with its parameters:
//   - kWord, the key that it has in a scenario;
//   - targets(), if some of its parameters are targets; they are resolved when the step starts;
//   - kLocal, if the orchestrator can judge it without asking the nodes;
//   - its keys in conditions.cpp;
//   - its meaning, in words and as a judgement, in orchestrator/run/conditions/condition_rules.h.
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
#include "proxy/wire/outlined.h"

namespace scenario {

using Targets = std::vector<const Target*>;

struct LeaderCondition {
  static constexpr std::string_view kWord = "leader";
  enum class Kind : std::uint8_t {
    one,     // a connected node leads (checkOneLeader of the lab)
    stable,  // and every connected member follows it in its term
    none,    // no connected node leads
    two,     // two running nodes lead two terms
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
  std::string commands{};  // in place of an index: all that the `start` with this id got accepted
  friend bool operator==(const AppliedCondition&, const AppliedCondition&) = default;
};

// An entry of the log: whether nodes have it, and whether it is committed.
struct EntryCondition {
  static constexpr std::string_view kWord = "entry";
  raft::Index log_index{};  // 0: the last entry of each node in `in`
  std::optional<Target> in{};
  std::optional<bool> committed{};
  // In place of an index: the last accepted command of a `start`, or the write of a clerk.
  std::string commands{};
  std::string client{};
  bool names_entry() const {
    return log_index != raft::Index{} || !commands.empty() || !client.empty();
  }

  Targets targets() const { return in ? Targets{&*in} : Targets{}; }
  friend bool operator==(const EntryCondition&, const EntryCondition&) = default;
};

// All members are up, have the same committed configuration and applied index, and equal state
// digests.
struct ConvergedCondition {
  static constexpr std::string_view kWord = "converged";
  friend bool operator==(const ConvergedCondition&, const ConvergedCondition&) = default;
};

// Each of these nodes has applied all that was committed when the step began.
struct CaughtUpCondition {
  static constexpr std::string_view kWord = "caught_up";
  Target nodes{};

  Targets targets() const { return {&nodes}; }
  friend bool operator==(const CaughtUpCondition&, const CaughtUpCondition&) = default;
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

// The number of messages, or the bytes of their frames.
struct MessagesCondition {
  enum class Word : std::uint8_t { messages, bytes };
  static constexpr std::string_view kWords[] = {"messages", "bytes"};
  enum class Kind : std::uint8_t { request, reply, any };
  enum class Counted : std::uint8_t { delivered, sent };
  std::optional<proxy::MessageType> type{};  // without it: all types
  unsigned at_least = 0;
  std::optional<unsigned> at_most{};
  Word word = Word::messages;
  Kind kind = Kind::request;
  Counted counted = Counted::delivered;
  std::string since{};  // the id of a mark; empty: the start of the run
  friend bool operator==(const MessagesCondition&, const MessagesCondition&) = default;
};

// Each of these nodes has this role.
struct RoleCondition {
  static constexpr std::string_view kWord = "role";
  raft::Role role = raft::Role::follower;
  Target of{};
  raft::Term term{};  // 0: any

  Targets targets() const { return {&of}; }
  friend bool operator==(const RoleCondition&, const RoleCondition&) = default;
};

// Each node of `by` has voted for a node of `candidate`; or none has, if `granted` is false.
struct VoteCondition {
  static constexpr std::string_view kWord = "vote";
  Target by{};
  Target candidate{};
  raft::Term term{};  // 0: the voter's current term
  bool granted = true;

  Targets targets() const { return {&by, &candidate}; }
  friend bool operator==(const VoteCondition&, const VoteCondition&) = default;
};

// A number in the status of each of these nodes is within limits. The words are in the order of
// the enumerators, here and in other conditions with several words.
struct GaugeCondition {
  enum class Word : std::uint8_t {
    current_term,
    commit_index,
    applied_index,
    last_index,
    last_term,
    log_entries,
    log_bytes,
    state_bytes,
    snapshot_bytes
  };
  static constexpr std::string_view kWords[] = {"current_term", "commit_index", "applied_index",
                                                "last_index",   "last_term",    "log_entries",
                                                "log_bytes",    "state_bytes",  "snapshot_bytes"};
  Word word = Word::current_term;
  std::optional<Target> of{};  // without it: all nodes that can answer
  unsigned at_least = 0;
  std::optional<unsigned> at_most{};

  Targets targets() const { return of ? Targets{&*of} : Targets{}; }
  friend bool operator==(const GaugeCondition&, const GaugeCondition&) = default;
};

// The store of each of these nodes holds this value, whether a client could read it or not.
struct ValueCondition {
  static constexpr std::string_view kWord = "value";
  std::string key{};
  std::string is{};
  std::optional<Target> of{};  // without it: all nodes that can answer

  Targets targets() const { return of ? Targets{&*of} : Targets{}; }
  friend bool operator==(const ValueCondition&, const ValueCondition&) = default;
};

// The state of a clerk's latest operation.
struct OperationCondition {
  static constexpr std::string_view kWord = "operation";
  static constexpr bool kLocal = true;
  enum class State : std::uint8_t { open, accepted, ok, failed };
  static constexpr std::string_view kStates[] = {"open", "accepted", "ok", "failed"};
  std::string client = "clerk";
  State is = State::ok;
  std::optional<std::string> value{};
  raft::Index log_index{};  // 0: any
  friend bool operator==(const OperationCondition&, const OperationCondition&) = default;
};

// The time since the step with this id.
struct ElapsedCondition {
  static constexpr std::string_view kWord = "elapsed";
  static constexpr bool kLocal = true;
  std::string since{};  // empty: the first step, here and below
  Duration at_least{};
  std::optional<Duration> at_most{};
  friend bool operator==(const ElapsedCondition&, const ElapsedCondition&) = default;
};

// A percentile of the latencies: see orchestrator/replay/latency.h.
struct LatencyCondition {
  static constexpr std::string_view kWord = "latency";
  static constexpr bool kLocal = true;
  double percentile = 100;
  Duration at_most{};
  std::string since{};
  std::string of{};  // the class of the operations; empty: any
  friend bool operator==(const LatencyCondition&, const LatencyCondition&) = default;
};

// The longest time in which no operation succeeded.
struct GapCondition {
  enum class Word : std::uint8_t { outage, gap };
  static constexpr std::string_view kWords[] = {"outage", "gap"};
  static constexpr bool kLocal = true;
  std::string since{};
  Duration at_least{};
  std::optional<Duration> at_most{};
  Word word = Word::outage;
  friend bool operator==(const GapCondition&, const GapCondition&) = default;
};

// The number of nodes that the target means now. It is resolved anew for each judgement.
struct CountCondition {
  static constexpr std::string_view kWord = "count";
  static constexpr bool kLocal = true;
  Target of{};
  unsigned at_least = 0;
  std::optional<unsigned> at_most{};
  friend bool operator==(const CountCondition&, const CountCondition&) = default;
};

// None of these nodes runs.
struct DownCondition {
  static constexpr std::string_view kWord = "down";
  static constexpr bool kLocal = true;
  Target nodes{};

  Targets targets() const { return {&nodes}; }
  friend bool operator==(const DownCondition&, const DownCondition&) = default;
};

// A connected node accepted a command of the `start` with this id.
struct AcceptedCondition {
  static constexpr std::string_view kWord = "accepted";
  static constexpr bool kLocal = true;
  std::string start{};
  friend bool operator==(const AcceptedCondition&, const AcceptedCondition&) = default;
};

// Whether any node has reported a higher term since the step with this id.
struct TermChangedCondition {
  enum class Word : std::uint8_t { changed, unchanged };
  static constexpr std::string_view kWords[] = {"term_changed", "term_unchanged"};
  Word word = Word::changed;
  std::string since{};
  friend bool operator==(const TermChangedCondition&, const TermChangedCondition&) = default;
};

// The number of messages that a fault of the network has affected since the run began.
struct AffectedCondition {
  static constexpr std::string_view kWord = "affected";
  std::string by{};  // the fault's id
  unsigned at_least = 0;
  std::optional<unsigned> at_most{};
  friend bool operator==(const AffectedCondition&, const AffectedCondition&) = default;
};

// The number of replies with this error that clients received.
struct ErrorsCondition {
  static constexpr std::string_view kWord = "errors";
  std::optional<node::ClientError> type{};  // without it: the workload's failed operations
  unsigned at_least = 0;
  std::optional<unsigned> at_most{};
  std::string since{};
  std::optional<double> at_most_percent{};  // of the operations
  friend bool operator==(const ErrorsCondition&, const ErrorsCondition&) = default;
};

// One of these nodes logs this event. run/conditions/look_back.h says from when on.
struct EventCondition {
  static constexpr std::string_view kWord = "event";
  static constexpr std::string_view kDiskCall = "disk_call";
  std::string type{};  // of node::logged_events(), or kDiskCall
  std::optional<Target> by{};
  std::optional<unsigned> nth{};  // of one node
  // These two select among the events of a server.
  std::string text{};
  bool is_new = false;  // no node has had an event with the pattern of its text

  bool is_of_server() const { return type == node::kPrinted || type == kDiskCall; }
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

// Such a message enters the network.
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

using Condition = proxy::Outlined<std::variant<
    LeaderCondition, TermsEqualCondition, AppliedCondition, EntryCondition, ConvergedCondition,
    StartedElectionCondition, AcknowledgedCondition, MembersCondition, SnapshotCondition,
    TermAtMostCondition, MessagesCondition, AffectedCondition, ErrorsCondition, EventCondition,
    MessageCondition, RoleCondition, VoteCondition, GaugeCondition, ValueCondition,
    OperationCondition, ElapsedCondition, LatencyCondition, GapCondition, CountCondition,
    DownCondition, AcceptedCondition, TermChangedCondition, CaughtUpCondition>>;

Targets targets_of(const Condition& condition);

}  // namespace scenario
