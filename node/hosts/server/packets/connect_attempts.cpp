// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/connect_attempts.h"

#include "node/hosts/server/packets/packet.h"

namespace node {

bool ConnectAttempts::on_sent(std::string_view bytes) {
  const std::optional<Packet> packet = parse_packet(bytes);
  if (!packet || !packet->tcp) return true;
  const Segment& segment = *packet->tcp;
  const Key key{destination_ip(bytes), packet->src_port, packet->dst_port};
  if (segment.flags != Segment::kSyn) {
    // A socket that still connects may reset a stray segment.
    if (!segment.has(Segment::kRst)) syn_ends_.erase(key);
    return true;
  }
  const auto known = syn_ends_.find(key);
  const bool is_retransmit = known != syn_ends_.end() && known->second == segment.end;
  syn_ends_[key] = segment.end;
  return !is_retransmit;
}

std::vector<std::string> ConnectAttempts::refusals(std::uint32_t peer_ip,
                                                   std::uint32_t own_ip) const {
  std::vector<std::string> resets;
  for (const auto& [key, syn_end] : syn_ends_) {
    if (key.peer_ip != peer_ip) continue;
    const Packet reset{.src_port = key.peer_port,
                       .dst_port = key.own_port,
                       .tcp = Segment{.ack = syn_end, .flags = Segment::kRst | Segment::kAck}};
    resets.push_back(readdressed(tcp_packet(reset), peer_ip, own_ip));
  }
  return resets;
}

}  // namespace node
