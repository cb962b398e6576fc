// SPDX-License-Identifier: Apache-2.0
// The classes of requests for which outages and latencies are measured apart.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "node/protocol/protocol.h"
#include "orchestrator/catalog/workloads.h"
#include "raft/types.h"

namespace replay {

struct RequestClass {
  std::string_view name;  // "writes"
  std::string_view noun;  // "write"
  bool reads = false;
  std::string queue{};  // if each has a class of its own
  raft::NodeId at{};    // only the requests of the clients that are tied to this node

  std::string text() const;  // "fetches of q1", "writes at n3"
  friend auto operator<=>(const RequestClass&, const RequestClass&) = default;
};
// This one has the requests of all others. It shows an outage in which a client alternates.
inline const RequestClass kOperations{workloads::kUsualClasses[0], "operation"};
inline const RequestClass kWrites{workloads::kUsualClasses[1], "write"};
inline const RequestClass kReads{workloads::kUsualClasses[2], "read", true};

// Nothing if the operation shows no service.
using Classifier = std::optional<RequestClass> (*)(const node::Operation&);
std::optional<RequestClass> read_or_write(const node::Operation& operation);

}  // namespace replay
