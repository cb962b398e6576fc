// SPDX-License-Identifier: Apache-2.0
// The evidence of a run as typed events: one struct for each event that docs/reference/evidence.md
// lists. An Observer receives them one by one, during the run or from its folder afterwards. The
// events that the orchestrator writes are in run_events.h.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "node/output/line_facts.h"
#include "node/protocol/frequent_events.h"
#include "node/protocol/notice.h"
#include "node/protocol/protocol.h"
#include "node/protocol/wire_message.h"
#include "orchestrator/evidence/cause.h"
#include "orchestrator/evidence/run_events.h"
#include "orchestrator/evidence/where.h"
#include "proxy/sums.h"
#include "proxy/wire/outlined.h"
#include "raft/types.h"

namespace evidence {

using raft::Role;
using raft::Time;

// ---- nodes/n1.jsonl ----

// The settings of the Raft algorithm in a node.
struct Protocol {
  raft::Duration election_timeout_min{};
  bool noop_on_election = false;
  bool pre_vote = false;
  bool check_quorum = false;
  bool leader_stickiness = false;
  enum class Reads : std::uint8_t { log, read_index, lease } reads = Reads::log;
  std::uint64_t trailing_entries = 0;  // that stay in the log when the node takes a snapshot
};
// The settings for taking and sending snapshots.
struct Compaction {
  std::uint64_t snapshot_threshold = 0;  // in applied entries; 0: never
  std::uint64_t snapshot_chunk_bytes = 0;
  std::uint64_t max_snapshot_bytes = 0;  // the node takes no larger snapshot
};
struct Started {
  std::int64_t pid = 0;
  std::uint64_t cluster = 0;          // in the headers of the node's files
  Configuration first_configuration;  // at index 0
  std::uint64_t max_sessions = 0;     // 0: no limit
  Time election_timeout_min{};
  Time election_timeout_max{};
  Time heartbeat_interval{};
  std::optional<Protocol> protocol{};  // nullopt: this kind of node doesn't log them
  std::optional<Compaction> compaction{};
  std::string settings{};  // all of them, as JSON
  // The scenario erased the node's disk since its last line. RunReader sets this from faults.jsonl.
  bool wiped = false;
};
// The durable state that a node found at its start. In this event and in Persisted the line's term
// is the durable one.
struct Recovered {
  NodeId voted_for;
  LogEntry last;                   // of the log
  LogEntry snapshot;               // last entry that the snapshot covers; index 0: no snapshot
  std::uint64_t state_digest = 0;  // of the state loaded from the snapshot
  std::uint64_t torn_bytes = 0;    // dropped from the end of the log file
};
struct TimedOut {
  NodeId leader;             // the leader that a follower had in this term; NodeId{}: none
  raft::Duration waited{};   // since the timer was last reset
  raft::Duration timeout{};  // 0: the line does not say it
};
struct TermAdvanced {
  Term from_term;
};
struct RoleChanged {  // the line's role is the new one
  Role from_role = Role::follower;
  std::string reason;
  std::vector<NodeId> votes;  // to candidate: the pre-votes; to leader: the votes
  Index log_index;            // last entry of the log at this moment
  Term log_term;
  std::uint64_t digest = 0;
};
struct VoteGranted {
  NodeId candidate;
  Term candidate_term;
  bool pre_vote = false;  // not binding
};
struct VoteDenied {
  NodeId candidate;
  Term candidate_term;
  bool pre_vote = false;
  std::string reason;
};
struct LogTruncated {
  Index first;
  Index last;
};
struct AppendRejected {
  NodeId leader;
  Term leader_term;
  Index prev_log_index;
  std::string reason;
};
struct ProgressChanged {
  NodeId peer;
  std::string from_replication;  // probe, replicate or snapshot
  std::string replication;
  Index match_index;
  Index next_index;
};
struct ConfigChanged {
  Index log_index;  // of the latest configuration in the node's log
  Configuration configuration;
};
struct Transfer {
  enum class Phase : std::uint8_t { started, sent_timeout_now, deadline_passed };
  Phase phase = Phase::started;
  NodeId target;
};
struct SnapshotTaken {
  LogEntry last;  // that the snapshot covers
  std::uint64_t state_digest = 0;
  std::uint64_t bytes = 0;
};
struct SnapshotInstalled {  // decided: the snapshot replaces the whole log
  NodeId leader;            // that sent it
  LogEntry last;
};
struct Restored {  // the state machine has loaded an installed snapshot
  Index log_index;
  std::uint64_t digest = 0;
  std::uint64_t state_digest = 0;
};
struct Refused {
  std::string reason;
};
struct Discarded {  // bytes from the network that are no message
  std::string reason;
  std::uint64_t bytes = 0;
};
struct Printed {  // a line of a program's stderr
  std::string text;
  std::string full_text{};  // if `text` is cut
  node::LineFacts facts{};
  bool is_last = false;  // the log is full: from here on it has only warnings and errors
};
struct MessageSent {         // by a program
  std::string to;            // a node or a client
  std::uint64_t number = 0;  // as in network.jsonl; 0: it does not pass the network
  std::string type;          // empty: its body has none
  std::string body;
  bool is_last = false;  // as in Printed
};
// A server's driver reports the content of its own replica.
struct ReplicaSample {
  std::uint64_t position = 0;
  std::string content;            // a digest
  bool is_of_files = false;       // the driver read them itself, without the server's checksums
  bool confirms_members = false;  // the server has named them since its previous sample
};
// A server reports who leads a term.
struct NamedLeader {
  NodeId leader;
  Term term;
};
// The members that a server names have changed. No voters: it no longer names any.
struct NamedMembers {
  std::vector<NodeId> voters;
  std::vector<NodeId> learners;
  friend bool operator==(const NamedMembers&, const NamedMembers&) = default;
};
// What its host has noticed about a server.
struct Noticed {
  node::Notice what{};
  std::string process{};  // that is stuck, if the node has several
};
// A server has produced output that its kind forbids.
struct Forbidden {
  bool is_assertion = false;
  std::string name;                       // the forbidden text, or the assertion's message
  std::string text;                       // the line, or the assertion's place and details
  std::vector<std::string> explained_by;  // faults
};
// A Raft message has left a server, or has reached it.
struct OnWire {
  bool is_sent = false;
  NodeId peer;
  std::uint32_t connection = 0;  // the port of its client
  std::uint64_t number = 0;      // in its direction of that connection
  node::WireMessage message;
  // See node::ChangeMarks. A request has the first, and a promise the second.
  std::optional<std::uint64_t> written{};
  std::optional<std::uint64_t> durable{};
  bool is_after_close = false;  // the receiver had closed its side, or the connection was reset
};
struct LogSynced {
  std::uint64_t syncs = 0;  // of the node, in the whole run
  Time first{};             // of those since the previous line
};
// The bytes on a server's Raft port, since the previous line.
struct WireTotals {
  std::uint64_t decoded = 0;
  std::uint64_t undecoded = 0;
  bool sees_syncs = false;
  bool is_built_in = false;  // the decoder
  std::string problem;       // why some bytes of this incarnation were not decoded
  std::string why_no_syncs{};
  // As in node::RpcSpec. Each incarnation logs it once, and later what it adds.
  std::map<std::string, std::map<std::string, std::string>> mapping{};
};
struct Stopped {
  Index log_index;
  Index commit_index;
  Index applied_index;
  std::uint64_t digest = 0;  // chained, at applied_index
  std::uint64_t state_digest = 0;
};

// The hard state before a step.
struct Before {
  Term term;
  NodeId voted_for;
  friend bool operator==(const Before&, const Before&) = default;
};

struct NodeEvent {
  Where where;
  Time at{};
  Time clock{};  // `at` on the node's own clock, which a fault may have changed
  NodeId node;
  std::uint32_t incarnation = 0;
  Term term;
  Role role = Role::follower;
  std::string name;  // `event` in the line
  Cause cause;
  std::optional<Before> before;
  proxy::Outlined<std::variant<
      Started, Recovered, Persisted, TimedOut, TermAdvanced, RoleChanged, VoteGranted, VoteDenied,
      EntriesAppended, LogTruncated, AppendRejected, ProgressChanged, ConfigChanged, Transfer,
      CommitAdvanced, Applied, ReadServed, SnapshotTaken, SnapshotInstalled, Restored, Refused,
      Discarded, Stalled, Stopped, Printed, MessageSent, ReplicaSample, NamedLeader, Forbidden,
      NamedMembers, Noticed, OnWire, LogSynced, WireTotals>>
      detail;
  bool has_role = true;  // otherwise the node has reported none, and counts as a follower

  // These far outnumber a server's other lines, so people see them only on request.
  bool is_of_wire() const {
    return std::holds_alternative<OnWire>(detail) || std::holds_alternative<LogSynced>(detail) ||
           std::holds_alternative<WireTotals>(detail);
  }
  // It repeats the output of a program, and no check relies on that.
  bool is_transcript() const {
    return std::holds_alternative<Printed>(detail) || std::holds_alternative<MessageSent>(detail);
  }
};

// ---- network.jsonl ----

// What the proxy did with a message.
struct MessageEvent {
  using Fate = proxy::Fate;
  Fate fate = Fate::forwarded;
  NodeId src;                     // NodeId{} here and in `dst`: the clients
  std::uint32_t incarnation = 0;  // of src
  std::uint64_t number = 0;       // unique within this incarnation
  std::uint32_t copy = 0;         // of a copy that the network made, from 1; 0: the message itself
  NodeId dst;
  proxy::MessageType type{};
  bool reply = false;
  std::uint64_t bytes = 0;
  raft::Duration latency{};  // delayed: so long
  std::string rule;          // the fault that delayed or dropped it; empty: none
  std::string reason;        // dropped: loss, partition, peer_down, ...
};
struct Capped {
  std::string lines;  // the log leaves out further lines of this kind: "forwarded" or "malformed"
};
struct NodeUp {  // the proxy accepts messages of this incarnation
  NodeId node;
  std::uint32_t incarnation = 0;
};
struct RuleAdded {
  std::string rule;
};
struct RuleTotal {
  std::string rule;
  std::uint64_t matched = 0;
  std::uint64_t affected = 0;
};
struct NetworkTotal {
  std::uint64_t messages = 0;  // sent
  std::uint64_t bytes = 0;
  bool balanced = false;  // every message has exactly one outcome
};
struct TypeTotal {  // the requests, or the replies, of one message type
  std::string type;
  bool request = false;
  std::uint64_t messages = 0;  // sent
  std::uint64_t bytes = 0;
  std::uint64_t delivered = 0;  // messages
};
struct LinkTotal {
  NodeId src;
  NodeId dst;
  proxy::Outcomes outcomes;
};
struct OtherNetworkEvent {};

struct NetworkEvent {
  Where where;
  Time at{};
  std::string name;
  proxy::Outlined<std::variant<OtherNetworkEvent, MessageEvent, Capped, NodeUp, RuleAdded,
                               RuleTotal, TypeTotal, LinkTotal, NetworkTotal, Stalled>>
      detail;
};

// Receives the events of a run. The events of one file arrive in their order; those of different
// files are not ordered.
class Observer {
 public:
  Observer() = default;
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;
  virtual ~Observer() = default;

  virtual void on_node(const NodeEvent&) {}
  virtual void on_operation(const Operation&) {}
  virtual void on_fault(const FaultEvent&) {}
  virtual void on_network(const NetworkEvent&) {}
  // All files were passed up to the same time.
  virtual void on_caught_up() {}
};

}  // namespace evidence
