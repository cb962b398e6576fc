// SPDX-License-Identifier: Apache-2.0
// The events that the orchestrator records during a run: its actions and findings in faults.jsonl,
// the clients' operations in history.jsonl. The writer (run_lines.h) takes these structs, and the
// reader (reader.h) returns them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/protocol/process_faults.h"
#include "node/protocol/protocol.h"
#include "node/protocol/terms.h"
#include "orchestrator/evidence/where.h"
#include "proxy/rule.h"
#include "proxy/wire/outlined.h"
#include "raft/types.h"

namespace evidence {

// A loop ran `late_us` later than it had asked to be woken: a node's, the proxy's or the
// orchestrator's, depending on the file.
struct Stalled {
  static constexpr std::string_view kName = "stalled";
  std::int64_t late_us = 0;
  std::int64_t span_us = 0;  // unless 0, `late_us` is the sum of short delays within this time
};

// ---- faults.jsonl ----
// kName is the line's `event`.

// The evidence that the nodes' kinds offer, as bits. docs/reference/kinds.md explains them.
namespace offer {
inline constexpr unsigned kRoles = 1, kApplied = 2, kCommits = 4, kCauses = 8, kStore = 16,
                          kSessions = 32;
// The nodes serve squall's clients. Only a server without a driver does not.
inline constexpr unsigned kRequests = 1024;
inline constexpr unsigned kAll = 63 | kRequests;
// A cas from the empty value succeeds on an absent key, so that its refusal shows a value.
inline constexpr unsigned kCreates = 64;
// Of servers: samples of their replicas, and leaders together with their terms.
inline constexpr unsigned kReplicas = 128, kTerms = 256;
inline constexpr unsigned kWire = 512;  // their Raft messages
// They are servers, which can reach one another only by packets through the proxy.
inline constexpr unsigned kPackets = 2048;
}  // namespace offer

struct RunStarted {
  static constexpr std::string_view kName = "run_started";
  std::string scenario;
  std::uint64_t seed = 0;
  std::string cluster;  // "processes" or "simulated"
  unsigned nodes = 0;
  std::string run_again;                              // the command that repeats the run
  std::string commit;                                 // of the source that squall was built from
  std::optional<std::vector<std::string>> checks;     // that judge the run; nullopt: all
  std::string kind{};                                 // of the nodes: "squall-node"; empty: unknown
  std::optional<std::vector<std::string>> offered{};  // nullopt: all for squall-node, else none
  std::string workload{};     // its type, if it has a check of its own; else empty
  node::Terms terms{};        // on which the run is judged
  std::string system{};       // for people: "etcd 3.4.23"; empty for squall-node
  bool takes_requests = true;
  std::vector<std::string> points{};       // that a pass must reach
  std::vector<raft::NodeId> clients_at{};  // the nodes to which c1, c2, ... are tied, in turn
  std::vector<std::string> settings{};     // the options of its kind, and those of --set

  bool is_squall_node() const { return kind == "squall-node"; }
  unsigned offers() const;
  // Whether the nodes log all their transitions, with their causes.
  bool offers_traces() const { return (offers() & offer::kCauses) != 0; }
};
struct NodeStarted {
  static constexpr std::string_view kName = "node_started";
  raft::NodeId node;
  std::uint32_t incarnation = 0;
  std::string address{};  // if it has moved
};
struct NodeReady {
  static constexpr std::string_view kName = "node_ready";
  raft::NodeId node;
  std::uint32_t incarnation = 0;
  std::int64_t pid = 0;
};
struct NodeKilled {
  static constexpr std::string_view kName = "node_killed";
  raft::NodeId node;
  std::uint32_t incarnation = 0;
  node::ProcessEnd how = node::ProcessEnd::killed;  // a wiped node may be down already
};
struct NodeExited {
  static constexpr std::string_view kName = "node_exited";
  raft::NodeId node;
  std::uint32_t incarnation = 0;
  bool expected = false;  // the orchestrator killed or stopped it
  int exit_code = -1;     // -1: ended by a signal
  int signal = 0;
  std::string reason;
  bool hung = false;                               // it did not stop when asked to, and was killed
  node::DiskExcuse disk = node::DiskExcuse::none;  // it ended by itself, for this good reason
  // Its server or program ended by a fault of its own. The exit code and the signal are that
  // program's, so they do not tell who is to blame.
  bool crashed = false;
  std::string identity{};    // of its end: see node/output/crash_identity.h
  bool in_livelock = false;  // its host has ended that program, and logged why
};
// An effect of a fault on the disk of a node.
struct DiskEvent {
  static constexpr std::string_view kName = "disk";
  raft::NodeId node;
  node::DiskReport report;
  bool may_not_match = false;  // of its power_loss or corrupt_file

  // "n2's sync of `wal` failed with EIO"
  std::string sentence() const { return node::node_name(node) + "'s " + report.text; }
};
struct StepFired {
  static constexpr std::string_view kName = "step";
  int number = 0;  // position in the scenario, nested steps counted, from 1
  std::string text;
  bool moves_leader = false;  // it may cause elections, although it is no fault
};
// A draw or a condition chose how a step goes on.
struct Decided {
  static constexpr std::string_view kName = "decided";
  int number = 0;    // of the step
  std::string text;  // "skipped by its chance of 20%"
};
struct TargetResolved {
  static constexpr std::string_view kName = "target_resolved";
  int number = 0;    // of the step
  std::string word;  // "leader"
  std::vector<raft::NodeId> nodes;
  bool is_guessed = false;     // the leader is the node that sends the most bytes
  bool is_remarkable = false;  // for the console: not part of the evidence
};

// The fault is in effect, as everybody who carries it out has confirmed; FaultEnded likewise.
struct FaultStarted {
  static constexpr std::string_view kName = "fault_started";
  // The steps `run` and `recover` disturb a cluster as faults do, and are logged under these names.
  static constexpr std::string_view kMaintenance = "maintenance", kRecovery = "recovery";
  std::string id;
  std::string fault;  // partition, delay, loss, kill, pause, slow, clock
  std::vector<raft::NodeId> targets;
  std::optional<proxy::Rule> rule{};            // of a fault of the network
  bool may_not_match = false;                   // the rule may meet no message
  std::optional<node::MachineFault> machine{};  // of a fault of the nodes' machines
  std::string process{};            // of a fault that hits only one process of each node
  std::string action{};             // of a maintenance or a recovery: its name
  raft::Time backed_up_at{};        // of a recovery from a backup; else 0
  std::uint64_t swizzle_phase = 0;  // from 1. A swizzle is logged as its partitions or holds
  bool is_freeze = false;  // a server's `freeze_timers` is logged as the `clock` that it is

  std::string word() const;  // by which the scenario has asked for it

  // A fault that this release does not know may do anything for as long as it lasts.
  squall::FaultTraits traits() const;
  // The links that a partition cuts, one direction each; empty for other faults.
  const std::vector<proxy::Link>& cut() const;
};
struct FaultEnded {
  static constexpr std::string_view kName = "fault_ended";
  std::string id;
  std::string error{};    // of a maintenance that did not succeed
  bool misaimed = false;  // it was an action for another role than its node may have had
};
// The outcome of a step that waits for or expects something. A failed expectation about time may be
// the machine's fault, if processes ran late; one about safety never is. One about the scenario
// says that a step was impossible, for example to kill a node that is down; it accuses nobody.
struct Expectation {
  static constexpr std::string_view kName = "expectation";
  enum class About : std::uint8_t { time, safety, scenario };
  int number = 0;  // of the step
  int line = 0;    // in the scenario file, for the console: not part of the evidence; 0: none
  std::string text;
  bool met = false;
  std::string observed;
  About about = About::time;
  std::int64_t span_us = 0;  // it judges this much time before it; 0: only the moment
  std::string identity{};    // of the failure of a kind's own clerks; else empty
  // If the interpreter has waited in vain for what a server owes: the rule's id, and the node.
  std::string rule{};
  raft::NodeId node{};
  // The nodes cannot do what this premise asks. Like `line`, it is not part of the evidence.
  bool is_beyond_kind = false;
  bool is_premise = false;    // it is unmet, and a legal design may avoid it
  bool is_undecided = false;  // it is a limit, and the run has observed too little to tell
  std::vector<std::uint32_t> history_lines{};  // of the operations that missed a limit

  // Before the finish, it says that a cluster of servers serves its first clients.
  bool ends_forming() const { return number == 0 && met && about == About::scenario; }
};
// The last step is over.
struct Finishing {
  static constexpr std::string_view kName = "finishing";
  bool converge = true;  // the orchestrator heals and restarts the cluster until all nodes agree
};
struct ProbeCommitted {
  static constexpr std::string_view kName = "probe";
  raft::Index log_index;
};
struct Converged {
  static constexpr std::string_view kName = "converged";
  raft::Index log_index;  // that the nodes have applied
  std::uint64_t digest = 0;
  std::vector<raft::NodeId> nodes{};  // that were compared; empty: all
};
struct NotConverged {
  static constexpr std::string_view kName = "not_converged";
  std::string observed;
  bool catching_up = false;  // the members still came closer when the time was over
  bool damaged = false;      // too many nodes refuse their damaged files
};
// A node has served a request later than its client would wait. There is at most one such line a
// second for each class of requests.
struct AnsweredLate {
  static constexpr std::string_view kName = "answered_late";
  enum class Served : std::uint8_t { write, read, either };
  raft::NodeId node;
  std::string client;
  Served served = Served::write;
  std::string queue_class{};  // "fetches of q1"; empty for other requests

  bool may_be(Served what) const { return served == what || served == Served::either; }
};

// Replies to a described client were indeterminate. There is at most one such line a second for
// each shape of reply, and one more at the end of the run.
struct RepliedUnclearly {
  static constexpr std::string_view kName = "unclear_reply";
  static constexpr std::chrono::seconds kInterval{1};
  node::UnclearReply reply;
  std::uint64_t count = 0;  // in the run so far
  raft::Time last_at{};     // of the latest one
};

// All running nodes were asked for a read or a write, by the workload or by a probe.
struct ServiceProbed {
  static constexpr std::string_view kName = "service_probed";
  static constexpr const char* kClient = "service.probe";  // a scenario cannot give this name
  bool reads = false;
  raft::Time asked_at{};
  bool served = false;  // by any of them
  raft::NodeId node{};  // only this one was asked, for the clients that are tied to it
};

// The finish waits for a server beyond the usual limit, because it is receiving a snapshot.
struct LimitExtended {
  static constexpr std::string_view kName = "limit_extended";
  raft::NodeId node;
  std::string rule;  // that the node would have broken by now
};

// The run has left out something that the rule needs.
struct LeftUnchecked {
  static constexpr std::string_view kName = "left_unchecked";
  std::string rule;
  std::string reason;  // completes "because ..."
};

// News of one run of a user's test command. `report.id` numbers these runs from 1.
struct TestEvent {
  static constexpr std::string_view kName = "test";
  std::string command;  // its name
  node::TestReport report;
};
struct RunEnded {
  static constexpr std::string_view kName = "run_ended";
  enum class Reason : std::uint8_t {
    completed,
    expectation_failed,
    node_exited,  // without being asked to
    violation,    // a check failed during the run
    time_limit,
    interrupted,
  };
  Reason reason = Reason::completed;
};
const char* name_of(RunEnded::Reason reason);
// The last line: all processes have ended, and the other logs have so many lines.
struct LogsClosed {
  static constexpr std::string_view kName = "logs_closed";
  std::map<std::string, std::uint64_t> lines;  // by the name of the file: "nodes/n1.jsonl"
};

struct FaultEvent {
  using Detail = proxy::Outlined<
      std::variant<RunStarted, NodeStarted, NodeReady, NodeKilled, NodeExited, StepFired, Decided,
                   TargetResolved, FaultStarted, FaultEnded, Expectation, Finishing, ProbeCommitted,
                   Converged, NotConverged, Stalled, AnsweredLate, RunEnded, LogsClosed, DiskEvent,
                   TestEvent, ServiceProbed, LimitExtended, RepliedUnclearly, LeftUnchecked>>;
  Where where;
  raft::Time at{};
  std::string name;
  Detail detail;
};

// ---- history.jsonl ----

// Operations that came due at regular intervals.
struct Arrivals {
  raft::Time first{};
  raft::Duration interval{};  // above 0
  std::uint64_t count = 0;
  friend bool operator==(const Arrivals&, const Arrivals&) = default;
};

// A client invokes an operation, or learns its outcome.
struct Operation {
  enum class Phase : std::uint8_t {
    invoke,
    ok,    // it took effect
    fail,  // it has no effect, now or later
    info,  // unknown: it may have taken effect, may still do so, or never will
  };
  Where where;
  raft::Time at{};
  Phase phase = Phase::invoke;
  std::string client;
  std::uint64_t request = 0;
  node::OpKind op = node::OpKind::get;
  std::string key;
  // Of a register, invoke: to be written; ok: found by a get or a compare-and-set. Else the fields
  // of the request or of the reply (node/protocol/requests.h).
  std::string value;
  std::string expected;  // invoke of a compare-and-set
  bool swapped = false;  // ok of a compare-and-set
  bool deletes = false;  // a put of the empty value, which the server got as a delete
  // ok: the command's index in the log, or the index of the state that a read saw.
  std::optional<raft::Index> log_index;
  raft::Term term;    // ok
  raft::NodeId node;  // ok: the node that answered; else the receiver of the latest attempt
  // The highest log index that the client knew of when it sent the request (node::ClientRequest).
  // An outcome has it only if the client repeated the request with a higher one.
  std::optional<raft::Index> since;
  std::optional<node::ClientError> error;  // fail and info: the last error, if a node answered
  std::uint64_t attempts = 1;              // of an outcome: how often the client sent the request
  std::optional<raft::Time> due;           // invoke by a workload with a rate; not after `at`
  std::vector<Arrivals> unsent;            // of an outcome: they waited for it, and are never sent
  // Until then, the request waited at a follower that a fault had paused or cut off.
  std::optional<raft::Time> stuck_until;

  const char* verb() const { return deletes ? "delete" : node::name_of(op); }
};
const char* name_of(Operation::Phase phase);

}  // namespace evidence
