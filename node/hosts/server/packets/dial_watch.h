// SPDX-License-Identifier: Apache-2.0
// Sees which addresses a server dials and which names it looks up, whether or not they lead
// anywhere. It serves only the run that explains why nodes do not meet (engine/kinds/dead_ends.h).
#pragma once

#include <set>
#include <vector>

#include "node/hosts/server/lifecycle/listeners.h"
#include "node/hosts/server/packets/packet_socket.h"
#include "node/output/line_facts.h"

namespace node {

class DialWatch {
 public:
  // In the node's network namespace, in real time. Throws std::system_error.
  explicit DialWatch(raft::NodeId self);

  // Those that no earlier call has returned.
  std::vector<LineFacts> take_facts(const std::vector<Listener>& listeners);

 private:
  raft::NodeId self_;
  PacketSocket socket_;
  std::vector<std::string> search_domains_;
  std::set<std::tuple<LineType, std::string, std::uint64_t>> told_;
};

}  // namespace node
