// SPDX-License-Identifier: Apache-2.0
// How to run an unmodified server and its client driver: the keys of a kind file with
// `speaks: ip`. docs/reference/kinds.md explains them. The texts still have their placeholders.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "node/protocol/node_layout.h"
#include "proxy/wire/result.h"

namespace node {

// One of the processes of a node.
struct ServerProcess {
  using Command = std::vector<std::string>;

  std::string name{};  // empty if the kind has only `command`
  Command command{};
  Command command_of_first{};  // if not empty, in its place on n1
  Command bootstrap{};         // if not empty, in the place of both at the first start of n1

  // The process is ready when all of these hold that are set. None may depend on a quorum.
  Port ready_port{};         // takes TCP connections at the node's address
  std::string ready_text{};  // is in its output

  friend bool operator==(const ServerProcess&, const ServerProcess&) = default;
};

// A maintenance action. It is exactly one of a command, a signal and a driver request.
struct ServerAction {
  ServerProcess::Command command{};
  int signal = 0;      // for the main process
  bool stops = false;  // the process exits on the signal, and starts again
  std::string request{};

  friend bool operator==(const ServerAction&, const ServerAction&) = default;
};

// A way to start a new cluster from a backup or from a survivor's files.
struct ServerRecovery {
  std::vector<ServerProcess::Command> setup{};  // on the node's present files
  ServerProcess::Command flags{};               // for the first start of the main process

  friend bool operator==(const ServerRecovery&, const ServerRecovery&) = default;
};

// Output that a correct server never produces, unless a fault explains it.
struct ForbiddenOutput {
  static constexpr std::string_view kAnyAssertion = "*";

  std::string text{};         // a part of a line, or of an assertion's message
  bool is_assertion = false;  // a failed one of an Antithesis SDK
  std::vector<std::string> explained_by{};

  friend bool operator==(const ForbiddenOutput&, const ForbiddenOutput&) = default;
};

// An exit by design, after which a service manager would start the process again.
struct PlannedExit {
  int exit_code = 0;
  std::string text{};  // if not empty, the process has printed it

  friend bool operator==(const PlannedExit&, const PlannedExit&) = default;
};

// What the survey has seen of the peers' replies that grant or accept.
struct ConfirmedReplies {
  std::set<std::string> remarks{};  // the paths of the flags and texts that any of them had set
  std::set<std::string> stated{};   // the types of reply whose `success` the kind itself maps
  std::set<std::string> denials{};  // the words of replies that certainly said no
  // The fields of a vote's reply that name a candidate, each with the field of the request that has
  // the same name or number. That is empty if there is none.
  std::map<std::string, std::string> candidates{};

  friend bool operator==(const ConfirmedReplies&, const ConfirmedReplies&) = default;
};

// A Raft on a common RPC layer (node/wire/rpc/). A survey fills in what the kind file leaves empty.
struct RpcSpec {
  // By the type of a message, and then by one of kRoles: where a call has that.
  using Mapping = std::map<std::string, std::map<std::string, std::string>>;
  static constexpr std::array<std::string_view, 12> kRoles{
      "call",       "term",          "log_index", "log_term", "commit_index", "entries",
      "entry_term", "entry_content", "success",   "pre_vote", "done",         "group"};

  std::string framing{};
  std::vector<std::string> prefix{};
  std::string length_counts{};
  std::string encoding{};
  std::vector<std::string> proto{};
  std::map<std::string, std::string> messages{};  // the types of protobuf, by call
  std::string call_field{};
  std::string id_field{};  // that a reply repeats
  std::vector<std::string> ignore{};
  Mapping mapping{};
  std::string schema{};          // not in the file: what protoc makes of `proto`, in base64
  ConfirmedReplies confirmed{};  // not in the file

  friend bool operator==(const RpcSpec&, const RpcSpec&) = default;
};

// How to read the Raft messages in a server's traffic.
struct WireSpec {
  enum class Protocol : std::uint8_t { none, etcd, hashicorp, ovsdb, nats };

  Port port{};  // without one, nothing is decoded
  Protocol protocol = Protocol::none;
  ServerProcess::Command decoder{};  // in place of a built-in protocol
  int first_byte = -1;  // by which a client chooses Raft, on a port with several protocols
  std::vector<std::string> log_files{};  // patterns
  std::string main_group = "*";          // a pattern for the groups of which scenarios speak
  RpcSpec rpc{};

  bool uses_rpc() const { return port.is_set() && protocol == Protocol::none && decoder.empty(); }
  friend bool operator==(const WireSpec&, const WireSpec&) = default;
};

// Overrides what a node remembers of its membership, for one start.
struct StartAs {
  bool is_outsider = false;  // its server does not run until the node is added
  std::string recovery{};
  std::vector<std::uint64_t> members{};  // of the recovered cluster

  friend bool operator==(const StartAs&, const StartAs&) = default;
};

// Where the work folder holds one of the `private_dirs`.
inline std::string private_folder_of(std::string_view dir) {
  return "private" + std::string(dir);
}

// How the nodes start for the first time.
enum class Starts : std::uint8_t {
  together,
  in_order,  // each when the one before it is ready
  joining    // each when those before it serve as a cluster
};

struct ServerSpec {
  using Command = ServerProcess::Command;

  // They start in this order. The first is the main one, which `join` and `left_text` concern.
  std::vector<ServerProcess> processes{ServerProcess{}};
  std::chrono::microseconds ready_timeout{20'000'000};  // of each process, and of other commands

  std::map<std::string, std::string> environment{};  // of all commands, and of the driver
  std::map<std::string, std::string> files{};        // by name; written to {config} at each start
  std::vector<std::string> private_dirs{};           // see hosts/server/lifecycle/private_dirs.h
  std::vector<Command> setup{};                      // before the first start on an empty disk
  std::vector<Command> setup_of_first{};             // if not empty, in its place on n1
  std::vector<Command> initiate{};  // once in a run, on the first member, when all nodes are ready
  Command after_start{};            // after each start of the main process, until it succeeds
  Command formed{};                 // on each member, until it succeeds
  std::string user{};               // of all commands but the driver, if squall is root

  Command driver{};
  bool has_client = false;    // the driver is squall-client, with the words of a client::Config
  bool tells_leader = false;  // the driver answers `status`
  bool tells_terms = false;   // its leader and its term belong together
  bool deduplicates = false;  // the server executes the requests with one `id` only once

  std::map<std::string, ServerAction> actions{};
  std::map<std::string, ServerRecovery> recoveries{};
  std::vector<ForbiddenOutput> forbidden{};  // the first one that matches counts

  std::vector<PlannedExit> restart_on{};

  WireSpec wire{};
  NodeLayout layout{};
  Starts starts = Starts::together;

  Command join{};  // replaces `command` on a node that was added to a running cluster
  std::vector<Command> setup_to_join{};  // on the empty disk of such a node
  std::string left_text{};  // with this in its output, the server has ended because it was removed

  // These are not in the file.
  std::string here{};          // the folder of the kind file
  std::string path{};          // folders that are searched for programs after PATH, with colons
  std::string pcap{};          // the file for the node's packets; empty: none
  std::string nodes_folder{};  // that may have an address book
  std::string sync_counter{};  // its file, which exists only if the node is supervised
  StartAs start_as{};
  std::map<std::string, std::string> aliases{};  // of the client host: more names for nodes

  bool has_tests = false;      // the run has a client host
  bool has_template = false;   // with a test template, so that any failed assertion counts
  bool watches_dials = false;  // see hosts/server/packets/dial_watch.h
  friend bool operator==(const ServerSpec&, const ServerSpec&) = default;
};

// Whether the word is NAME=VALUE.
bool is_assignment(std::string_view word);

// For squall's own client. In hex, so that no host takes its patterns for placeholders.
std::string encode_layout(const NodeLayout& layout);
NodeLayout decode_layout(const std::string& digits);

// One word on the command line of squall-node.
std::string encode_server_spec(const ServerSpec& spec);
squall::Result<ServerSpec> decode_server_spec(std::string_view json);

}  // namespace node
