// SPDX-License-Identifier: Apache-2.0
// Reads the messages between a program and other nodes, to detect a livelock.
#pragma once

#include <map>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "node/hosts/program/livelock.h"
#include "node/kind/squall_kind.h"

namespace node {

class RpcWatch {
 public:
  // If the body of a reply is encoded, only `shown` tells that it refuses, and the network does not
  // carry that. So the whole message gets a mark for the host at the other end.
  static void mark_refusal(nlohmann::json& whole, const std::string& shown);

  // Returns the description of a livelock, or the empty text. `shown` may be empty.
  std::string on_request(raft::NodeId self, const squall_message& message,
                         const nlohmann::json& body, const std::string& shown);
  void on_reply(raft::NodeId peer, const nlohmann::json& whole, raft::Time now);

 private:
  std::map<raft::NodeId, Livelock> peers_;
};

}  // namespace node
