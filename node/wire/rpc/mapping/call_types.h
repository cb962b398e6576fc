// SPDX-License-Identifier: Apache-2.0
// Decides which of a server's calls is which of Raft's messages.
#pragma once

#include "node/wire/rpc/mapping/guess.h"
#include "node/wire/rpc/mapping/validation.h"

namespace node::rpc {

struct CallTypes {
  std::map<WireType, Shape> shapes;
  // Replies of the framing that say nothing, since Raft's reply is a call of its own.
  std::vector<std::string> receipts;
  std::vector<std::string> questions;
};

CallTypes assign_types(const RpcSpec& given, const std::vector<ObservedCall>& calls);

}  // namespace node::rpc
