// SPDX-License-Identifier: Apache-2.0
// The lines between a host and the client driver of its server: the client half of Maelstrom's
// protocol, with requests for the leader and the members. docs/reference/protocols.md lists them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include <nlohmann/json_fwd.hpp>

#include "node/output/line_facts.h"
#include "node/protocol/address_book.h"
#include "node/protocol/node_layout.h"
#include "node/protocol/protocol.h"

namespace node {

struct DriverReady {};
// What the server knows of its cluster.
struct DriverStatus {
  raft::NodeId leader{};  // 0: unknown
  raft::Term term{};      // 0: not reported
  std::optional<raft::Configuration> configuration{};
  std::optional<std::vector<std::string>> leads{};  // queues or groups
  bool is_answer = true;  // false: the driver could not ask, so nothing is known
};

// The content of the local replica at a position of the replicated history.
struct DriverSample {
  Sampled answer{};  // without a position, the other fields are not set
  std::string digest{};
  bool is_of_files = false;  // the driver read them itself, without the server's checksums
};

struct DriverReply {
  // std::monostate: nobody waits for this reply.
  std::variant<std::monostate, DriverReady, DriverStatus, DriverSample, ClientReply, Answer,
               Maintained>
      content{};
  std::string error{};  // for the log; empty also for the ordinary results "absent" and "mismatch"
  LineFacts error_facts{};
};

class DriverProtocol {
 public:
  // With `numbers_requests`, all attempts of an operation have the same `request_id`.
  DriverProtocol(raft::NodeId self, std::uint64_t nodes, bool numbers_requests = false)
      : self_(self), nodes_(nodes), numbers_requests_(numbers_requests) {}

  // Each returns a line without its newline.
  std::string init(const AddressBook& addresses = {}, const NodeLayout& layout = {});
  std::string request(const ClientRequest& request);
  // Replaces the previous one, whose reply is then ignored.
  std::string status(bool is_fresh = false);
  std::string change_members(const ChangeMembers& change);
  std::string transfer(const TransferLeadership& transfer);
  std::string replica(const SampleReplica& sample);
  std::string action(std::uint64_t id, const std::string& name);

  // The error completes the sentence "The line ...".
  squall::Result<DriverReply> read(std::string_view line);
  // Forgets all requests, and returns answers that leave their outcome unknown.
  std::vector<FromNode> abandon();
  // Says whether a fault is ending a process of the server. The requests that are open at any time
  // during that get no result from a reply that only the close of its connection has ended.
  void set_process_ending(bool is_ending);

 private:
  struct Pending {
    std::string_view type;
    std::string client{};  // empty unless it is an operation
    std::uint64_t id = 0;  // of the client's request, or of the orchestrator's
    OpKind op = OpKind::get;
    std::string key{};
    std::string fields{};  // of an operation beyond registers
  };

  std::string line_for(Pending pending, nlohmann::json body);
  DriverReply read_body(const nlohmann::json& body);
  static DriverReply read_error(const Pending& pending, const nlohmann::json& body);
  DriverStatus read_status(const nlohmann::json& body) const;
  raft::NodeId read_node(const nlohmann::json& name) const;

  raft::NodeId self_;
  std::uint64_t nodes_;
  bool numbers_requests_;
  std::map<std::uint64_t, Pending> pending_;  // by msg_id
  bool driver_cancels_ = false;
  std::uint64_t last_id_ = 0;
  std::uint64_t status_id_ = 0;
  std::uint64_t may_be_cut_up_to_ = 0;
  std::uint64_t forgotten_up_to_ = 0;  // a later msg_id that is not pending has had its answer
};

}  // namespace node
