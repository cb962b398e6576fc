// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/loopback_peers.h"

#include <algorithm>

namespace node {

bool LoopbackPeers::listens_on(raft::NodeId node, std::uint16_t port) const {
  return port != 0 &&
         std::ranges::any_of(layout_.ports, [&](const Port& one) { return one.of(node) == port; });
}

std::string LoopbackPeers::outgoing(std::string_view bytes) {
  const std::optional<Packet> packet = parse_packet(bytes);
  if (!packet) return {};
  const raft::NodeId peer = is_loopback(destination_ip(bytes))
                                ? layout_.owner_of(packet->dst_port).value_or(raft::NodeId{})
                                : packet->dst;
  if (peer == raft::NodeId{}) return {};
  ends_[{peer, packet->dst_port, packet->src_port}] = {source_ip(bytes), destination_ip(bytes)};
  return readdressed(bytes, ip_of(self_), ip_of(peer));
}

std::string LoopbackPeers::incoming(const Packet& packet, std::string_view bytes) const {
  const auto known = ends_.find({packet.src, packet.src_port, packet.dst_port});
  if (known != ends_.end()) return readdressed(bytes, known->second.peer_ip, known->second.own_ip);
  // Only a port that is the peer's alone leads back to it. A datagram may come from such a port.
  const bool is_from_loopback = layout_.owner_of(packet.src_port) == packet.src;
  return readdressed(bytes, is_from_loopback ? kLoopbackIp : ip_of(packet.src),
                     listens_on(self_, packet.dst_port) ? kLoopbackIp : ip_of(self_));
}

}  // namespace node
