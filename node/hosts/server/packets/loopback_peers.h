// SPDX-License-Identifier: Apache-2.0
// For nodes that know each other as ports on the loopback address. The kernel routes a peer's port
// out of the node (network_namespace.h), and this class translates the addresses. So the rest of
// squall sees each node at its own address, and the server sees the one that it has dialed.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <tuple>

#include "node/hosts/server/packets/packet.h"
#include "node/protocol/node_layout.h"

namespace node {

class LoopbackPeers {
 public:
  LoopbackPeers(raft::NodeId self, NodeLayout layout) : self_(self), layout_(std::move(layout)) {}

  // Takes a packet of the kernel. Empty if no node gets it.
  std::string outgoing(std::string_view bytes);
  // Returns the packet for the kernel.
  std::string incoming(const Packet& packet, std::string_view bytes) const;

 private:
  using Connection =
      std::tuple<raft::NodeId, std::uint16_t, std::uint16_t>;  // peer, its port, ours
  struct Ends {
    std::uint32_t own_ip = 0;
    std::uint32_t peer_ip = 0;
  };

  bool listens_on(raft::NodeId node, std::uint16_t port) const;

  raft::NodeId self_;
  NodeLayout layout_;
  std::map<Connection, Ends> ends_;  // as the kernel has them; the number of ports bounds it
};

}  // namespace node
