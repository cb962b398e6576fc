// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "node/protocol/protocol.h"
#include "orchestrator/evidence/run_events.h"

namespace run {

// A request on its way to a node.
struct Request {
  raft::NodeId to;
  node::ClientRequest request;
  bool through_proxy = false;
  std::vector<raft::NodeId> only{};  // the nodes that a kind's clerk can reach; empty: all
};

// The output of a client's step. The history is written before the requests are sent.
struct ClientOutput {
  std::vector<Request> requests;
  std::vector<evidence::Operation> history;
};

}  // namespace run
