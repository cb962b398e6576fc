// SPDX-License-Identifier: Apache-2.0
// Messages between a node and the orchestrator, or any other client. They are values here and JSON
// on the socket, one object per message, so that a node or a client can be written in any language.
// A receiver ignores unknown fields.
//
// To a node:
//   {"type":"go"}                         join the cluster: start the election timer
//   {"type":"request","client":"c1","request":7,"op":"append","key":"k1","value":"c1.7 "}
//   {"type":"change_members","id":4,"voters":["n4"],"learners":[],"remove":["n1"]}
//                                         members that the lists leave out keep their role
//   {"type":"transfer_leadership","id":5,"target":"n2"}
//   {"type":"reset_connections","port":2380}
//   {"type":"join","members":["n1","n2","n3","n4"]}
//   {"type":"set_process","id":9,"process":"sentinel","state":"paused"}
//   {"type":"sample_replica","id":10,"position":57}
//   {"type":"maintain","id":11,"action":"compact","command":[],"states":[],"timeout_us":5000000}
//                                         only a node that sends packets acts on these five
//   {"type":"status_request","id":3}
//   {"type":"watch","progress":true,"events":["vote_granted"]}
//                                         send a `logged` message for each of these events and, if
//                                         `progress` is true, a status at once whenever the log or
//                                         the commit index changes
//   {"type":"clock","id":6,"rate_ppm":1100000,"jump_us":-2000000}
//   {"type":"freeze_timers","id":8,"frozen":true}
//   {"type":"slow","id":7,"per_event_us":2000}
//                                         a machine fault (machine_faults.h). It takes effect at
//                                         once, whatever else the node still has to handle
//   {"type":"stop"}                       exit in order
// From a node:
//   {"type":"ready","node":"n1","inc":2,"pid":4711}
//   {"type":"accepted","client":"c1","request":7,"log_index":12,"term":3}
//                                         the leader appended the command; it is not committed yet
//   {"type":"reply","client":"c1","request":7,"outcome":"ok","log_index":12,"term":3, RESULT}
//   {"type":"reply","client":"c1","request":7,"outcome":"error","error":"not_leader",
//    "leader":"n2"}                       every error names the leader, if the node knows it
//   {"type":"answer","id":4,"outcome":"ok"}
//                                         the leader appended the configuration, or started the
//                                         transfer; later status messages show how it ends
//   {"type":"answer","id":4,"outcome":"refused","reason":"not_leader","leader":"n2"}
//   {"type":"machine_changed","id":7}     the machine fault with this id is in effect
//   {"type":"sampled","id":10,"position":57}
//   {"type":"maintained","id":11,"outcome":"failed","text":"exit code 1"}
//   {"type":"logged","event":"vote_granted"}
//                                         the node wrote this event to its log
//                                         (docs/reference/evidence.md)
//   {"type":"status", ...}                sent when role, term or leader change, after entries were
//                                         applied (at most every 10 ms), and for a status_request
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/protocol/machine_faults.h"
#include "node/protocol/op_kinds.h"
#include "node/protocol/test_case.h"
#include "node/protocol/unclear_reply.h"
#include "proxy/wire/envelope.h"
#include "proxy/wire/outlined.h"
#include "proxy/wire/result.h"
#include "raft/configuration.h"
#include "raft/proposal.h"

namespace node {

// An absent key holds the empty string.
struct Operation {
  OpKind kind = OpKind::get;
  std::string key;
  std::string value;     // put, append, cas
  std::string expected;  // cas
  friend bool operator==(const Operation&, const Operation&) = default;
};

// The result of an operation. A retry gets the same result as the first attempt.
struct OpResult {
  std::string value;     // get: the key's string; cas: the string before the operation
  bool swapped = false;  // cas: whether the new value was stored
  friend bool operator==(const OpResult&, const OpResult&) = default;
};

struct ClientRequest {
  std::string client;         // the client's name, at most 64 bytes
  std::uint64_t request = 0;  // numbers the client's operations from 1; a retry keeps the number
  Operation operation;
  // The highest log index that the client had seen in replies before it first sent this request,
  // or 0. The store uses it to distinguish a new session from an expired one (store.h). A retry
  // keeps it.
  raft::Index since{};
  raft::Duration cancel_after{};  // a server's driver then hangs up; 0: it waits
  friend bool operator==(const ClientRequest&, const ClientRequest&) = default;
};

enum class ClientError : std::uint8_t {
  // This attempt has no effect and never will.
  not_leader,    // retry at `leader`, if the reply names one
  transferring,  // a leadership transfer is in progress: retry soon
  overloaded,    // the leader has reached max_uncommitted_bytes: retry later
  unconfirmed,   // a read: no quorum confirmed the leader in time
  stale,         // the session has executed a later request; an earlier attempt of this request may
                 // have had an effect
  expired,       // the session may have expired; an earlier attempt of this request may have had an
                 // effect. Retry with `since` set to this reply's log index.
  malformed,     // the node does not understand the request, or it exceeds a limit
  mismatch,      // a compare-and-set found another value, and the node does not say which
  // This attempt may still take effect.
  indefinite,  // a node of another kind does not know the outcome
  truncated,   // this node removed the entry from its log; another node may still commit its copy
};

// Whether an attempt that ended with this error certainly has no effect, now or later.
bool is_certain(ClientError error);

struct Accepted {
  std::string client;
  std::uint64_t request = 0;
  raft::Index log_index;
  raft::Term term;
};

struct ClientReply {
  std::string client;
  std::uint64_t request = 0;
  std::variant<OpResult, ClientError> outcome;
  raft::Index log_index;  // ok: the command's index, or the last index applied before the read;
                          // expired: the index at which the store refused the command
  raft::Term term;        // ok: the term of that entry, or the term of the read
  raft::NodeId leader;    // error: the leader, or 0 if unknown
  // With a value, it applies only if nobody has written that.
  std::optional<UnclearReply> unclear{};
};

struct Sizes {
  std::uint64_t log_entries = 0;
  std::uint64_t log_bytes = 0;  // the commands, and 9 bytes per entry for its term and kind
  std::uint64_t state_bytes = 0;
  std::uint64_t snapshot_bytes = 0;
};

// What a server's messages show of its log: see WireProgress.
struct LogProgress {
  std::uint64_t held = 0;
  std::uint64_t gains = 0;
  std::uint64_t led_term = 0;
  bool has_acknowledged = false;
};
struct Status {
  std::uint64_t id = 0;  // the id of the StatusRequest; 0 if the node sends it unasked
  raft::NodeId node;
  std::uint32_t incarnation = 0;
  raft::Role role = raft::Role::follower;
  raft::Term term;
  raft::NodeId leader;
  raft::Index log_index;  // the last entry of the log
  raft::Index commit_index;
  raft::Index applied_index;
  std::uint64_t digest = 0;        // the log's chained digest at applied_index
  std::uint64_t state_digest = 0;  // the store's digest; 0 unless `id` is set
  raft::Index snapshot_index;      // of the newest snapshot, or 0
  // The latest configuration in the log. It is committed once commit_index >= configuration_index.
  raft::Configuration configuration;
  raft::Index configuration_index;  // 0 for the first configuration
  // A node may leave out the following fields.
  std::optional<raft::NodeId> voted_for{};  // in `term`; 0: nobody
  std::optional<raft::Term> log_term{};     // of the last entry
  std::optional<Sizes> sizes{};             // only if `id` is set
  std::string key{};                        // of the StatusRequest
  std::string value{};                      // of that key in the node's own store
  std::string awaits{};  // of a server, if `id` is set: why its cluster has not formed yet
  std::optional<std::uint64_t> received_bytes{};  // of an incomplete snapshot, if `id` is set
  // Of a server with several Raft groups: the queues or groups that it leads.
  std::optional<std::vector<std::string>> leads{};
  // Only while the driver cannot ask its server: the role in the last answer.
  std::optional<raft::Role> last_known_role{};
  std::optional<LogProgress> progress{};  // if `id` is set, and all of its messages were understood
};

// Makes these nodes voters or learners, or removes them. Other members keep their role. A repeated
// request is refused with `no_change`.
struct ChangeMembers {
  std::uint64_t id = 0;
  std::vector<raft::NodeId> voters;
  std::vector<raft::NodeId> learners;
  std::vector<raft::NodeId> remove;
};
struct TransferLeadership {
  std::uint64_t id = 0;
  raft::NodeId target;
};
// The answer to ChangeMembers and TransferLeadership.
struct Answer {
  std::uint64_t id = 0;
  raft::Proposal::Refusal refusal = raft::Proposal::Refusal::none;
  raft::NodeId leader;  // not_leader: the leader, or 0 if unknown
  std::string text{};   // a server's own words for its refusal
};

// Ends the node's TCP connections to other nodes with a reset at both ends.
struct ResetConnections {
  std::uint16_t port = 0;  // at either end; 0: all
  // If set: only its own end of those to this node, which does the rest when it resumes.
  raft::NodeId paused_peer{};
};
// Starts the server of a node that the cluster has added. A server that still runs may not know of
// its earlier removal, so the node joins when that server has left.
struct Join {
  std::vector<raft::NodeId> members;  // including the node; empty withdraws the request
  // Unless it is empty, the server starts only when one of these nodes tries to reach it.
  std::vector<raft::NodeId> if_called_by{};
};

// Of one process of a server. If faults overlap, the later state in this list counts.
enum class ProcessState : std::uint8_t { running, paused, terminated, killed };
// The node answers with MachineChanged: once the process has stopped, has ended, or is ready.
struct SetProcess {
  std::uint64_t id = 0;
  std::string process;
  ProcessState state = ProcessState::running;
};

// Has a server's host log the position and the digest of its replica.
struct SampleReplica {
  std::uint64_t id = 0;
  std::optional<std::uint64_t> position{};  // a past one, if the server can still read it
};
struct Sampled {
  std::uint64_t id = 0;
  std::optional<std::uint64_t> position{};  // nullopt: the server gave no sample
};

// Runs an action of a server's kind, or else a command.
struct Maintain {
  std::uint64_t id = 0;
  std::string action{};
  std::vector<std::string> command{};
  std::vector<raft::NodeId> states{};  // a word with {states} is repeated for each of these nodes
  raft::Duration timeout{};            // then the command is killed
  // For the client host: the reply to a test's step, whose ticket is the id. See squall_step.h.
  std::optional<std::string> answer{};
};
struct Maintained {
  enum class Outcome : std::uint8_t {
    done,
    failed,      // it ran to its end
    aborted,     // its node was down, or it did not end
    not_loaded,  // it, or a program that it calls, cannot be executed
  };
  std::uint64_t id = 0;
  Outcome outcome = Outcome::done;
  std::string text{};  // why it is not done
};

// Something that has happened to one run of a user's test command. The client host gets the command
// as a Maintain with this id.
enum class TestNews : std::uint8_t {
  started,
  passed,
  failed,      // by its exit code, or by a signal of its own
  not_loaded,  // it, or a program that it calls, cannot be executed
  unfinished,  // its time was up, or something else has ended it
  assertion_failed,
  sometimes_missed,  // an assertion that must hold at least once in a campaign has not held so far
  sometimes_held,
  unreadable_assertion,
  overwritten_assertions,  // several of its programs have used the same file for them
  unmodelled,      // the supervisor has shown the client host a behaviour that Linux does not have
  case_ended,      // one test of its suite has a result
  step,            // a test asks for the step in the text. Without one, that test has ended
  step_failed,     // the cluster has not done what the step expects
  step_refused,    // the step is invalid or impossible, which says nothing about the cluster
  step_abandoned,  // the test no longer waits for it
};
constexpr std::array<std::string_view, 16> words_of(TestNews) {
  return {"started",
          "passed",
          "failed",
          "not_loaded",
          "unfinished",
          "assertion_failed",
          "sometimes_missed",
          "sometimes_held",
          "unreadable_assertion",
          "overwritten_assertions",
          "unmodelled",
          "case_ended",
          "step",
          "step_failed",
          "step_refused",
          "step_abandoned"};
}
const char* name_of(TestNews news);
constexpr bool ends_test(TestNews news) {
  return news >= TestNews::passed && news <= TestNews::unfinished;
}
constexpr bool is_about_step(TestNews news) {
  return news >= TestNews::step;
}
struct TestReport {
  std::uint64_t id = 0;
  TestNews what = TestNews::started;
  std::string assertion{};       // its message
  std::string text{};            // how the command ended, or the place and details of the assertion
  bool reached_no_node = false;  // while a command that has passed ran, no server answered the host
  TestCase test{};               // with case_ended. The news of a step has only its name
  std::uint64_t idle_us = 0;     // before it passed, the host had had no traffic for so long
  std::uint64_t ticket = 0;      // of a step
};

// Begins a fault of the node's machine, replaces one of the same type, or ends it.
struct ChangeMachine {
  std::uint64_t id = 0;
  MachineFault fault;
};
// From now on the machine is as ChangeMachine says.
struct MachineChanged {
  std::uint64_t id = 0;
};

// Replaces the previous Watch.
struct Watch {
  bool progress = false;
  std::vector<std::string> events;  // of logged_events()
  bool wire = false;                // a server's host reports each Raft message
};
inline constexpr std::string_view kPrinted = "printed";
struct Logged {
  std::string event;
  std::string text{};  // of kPrinted
};

// What the steps need to know of a WireMessage. A number that it lacks is 0.
struct WireSeen {
  static constexpr std::uint8_t kUndecoded = UINT8_MAX;  // as `type`: a message may be missing

  raft::NodeId peer;
  bool is_sent = false;
  std::uint8_t type = 0;  // a WireType
  bool success = false;
  raft::Term term;
  raft::Index last_index;  // of its entries, or else the one that it names
  raft::Term last_term;
  raft::Index commit_index;
  std::string group{};
};

struct Go {};
struct Stop {};
struct StatusRequest {
  std::uint64_t id = 0;
  std::string key{};      // if not empty, the status has its value
  bool is_fresh = false;  // the host of a server polls its driver before it answers
};
struct Ready {
  raft::NodeId node;
  std::uint32_t incarnation = 0;
  std::int64_t pid = 0;
};

using ToNode =
    proxy::Outlined<std::variant<Go, Stop, StatusRequest, ClientRequest, ChangeMembers,
                                 TransferLeadership, ChangeMachine, Watch, ResetConnections, Join,
                                 SetProcess, SampleReplica, Maintain>>;
using FromNode =
    proxy::Outlined<std::variant<Ready, Accepted, ClientReply, Status, Answer, MachineChanged,
                                 Logged, Sampled, Maintained, TestReport, WireSeen>>;

inline constexpr std::size_t kMaxClientName = 64;
inline constexpr std::size_t kMaxKey = 4096;
inline constexpr std::size_t kMaxValue = 1 << 20;
inline constexpr std::size_t kMaxValueOfServer = 16 << 20;
inline constexpr std::size_t kMaxControlMessage = 40 << 20;  // a cas has two values

std::string encode(const ToNode& message);
std::string encode(const FromNode& message);
// Safe for text from an untrusted sender. Never throws.
squall::Result<ToNode> decode_to_node(std::string_view json);
squall::Result<FromNode> decode_from_node(std::string_view json);

const char* name_of(OpKind kind);
const char* name_of(ClientError error);
const char* name_of(ProcessState state);
const char* name_of(Maintained::Outcome outcome);
std::optional<OpKind> op_kind_from(std::string_view name);
// The events of a node's log that a Watch can name: all but those of its start.
const std::vector<std::string_view>& logged_events();

// NodeId{1} is "n1". NodeId{0}, no node, is "" here and null in JSON.
std::string node_name(raft::NodeId node);
std::optional<raft::NodeId> node_from_name(std::string_view name);

// The machine on which the user's test commands run. Its name is `client`. It is started like a
// node, but no fault hits it, and the network knows it as proxy::kClients.
inline constexpr raft::NodeId kClientHost{254};
// A node, or the client host.
std::optional<raft::NodeId> host_from_name(std::string_view name);
constexpr proxy::Address network_address(raft::NodeId host) {
  return host == kClientHost ? proxy::kClients : static_cast<proxy::Address>(host.value);
}
constexpr raft::NodeId host_at(proxy::Address address) {
  return address == proxy::kClients ? kClientHost
                                    : raft::NodeId{static_cast<std::uint64_t>(address)};
}

}  // namespace node
