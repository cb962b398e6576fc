// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/binary/packets/pump.h"

#include <algorithm>
#include <utility>

namespace node {
namespace {

constexpr int kMaxForwardCalls = 64;  // a server may never stop sending
// The answers to so many packets fit the default limit of a socket's buffer.
constexpr int kMaxDeliveriesPerRead = 128;

// A jump of the node's clock must not make its connections seem abandoned.
raft::Time true_time(Instant now) {
  return now.mono - now.error;
}

// With its timers stopped, the kernel acknowledges each segment at once. Linux would have left that
// to the reply which follows.
bool is_needless_ack(const Packet& packet, std::span<const std::string_view> later) {
  if (!packet.tcp || packet.tcp->flags != Segment::kAck || packet.tcp->end != packet.tcp->seq)
    return false;
  return std::ranges::any_of(later, [&packet](std::string_view bytes) {
    const std::optional<Packet> reply = parse_packet(bytes);
    return reply && reply->tcp && reply->dst == packet.dst && reply->src_port == packet.src_port &&
           reply->dst_port == packet.dst_port && reply->tcp->has(Segment::kAck) &&
           reply->tcp->end != reply->tcp->seq;
  });
}

}  // namespace

Pump::Pump(Site& site, raft::NodeId self, std::uint64_t nodes, const std::string& pcap,
           ToPeer to_peer)
    : self_(self),
      nodes_(nodes),
      to_peer_(std::move(to_peer)),
      is_in_virtual_time_(site.is_in_virtual_time()),
      socket_(site.enter_network(self)),
      flows_(self, site.is_in_virtual_time() ? KernelTimers::stopped : KernelTimers::running) {
  if (!pcap.empty()) capture_.emplace(pcap);
}

bool Pump::forward(Instant now) {
  for (const std::string& bytes : std::exchange(deferred_, {}))
    pass(parse_packet(bytes).value(), bytes, now);
  return read_socket(now);
}

bool Pump::read_socket(Instant now) {
  deliveries_since_read_ = 0;
  const auto packets = socket_.receive();
  for (std::size_t i = 0; i < packets.size(); ++i) {
    const std::string_view bytes = packets[i];
    const auto packet = parse_packet(bytes);
    if (!packet || packet->dst.value == 0 || packet->dst == self_) continue;
    if (packet->dst.value > nodes_ && packet->dst != kClientHost) continue;
    const bool goes_on = flows_.on_sent(*packet, bytes, true_time(now), added_);
    pass_added(now);
    if (goes_on && !(is_in_virtual_time_ && is_needless_ack(*packet, packets.subspan(i + 1))))
      pass(*packet, bytes, now);
  }
  return !packets.empty();
}

void Pump::forward_all(Instant now) {
  for (int calls = 0; calls < kMaxForwardCalls && forward(now); ++calls) {
  }
}

void Pump::deliver(std::string_view bytes, std::uint32_t incarnation, Instant now) {
  const auto packet = parse_packet(bytes);
  if (!packet || packet->dst != self_) return;
  const std::optional<std::string> edited = flows_.edited_handshake(*packet, bytes);
  if (edited) bytes = *edited;
  const bool goes_on = flows_.on_received(*packet, incarnation, true_time(now), added_);
  pass_added(now);
  if (goes_on) pass(*packet, bytes, now);
  if (!is_in_virtual_time_ || ++deliveries_since_read_ < kMaxDeliveriesPerRead) return;
  // After a long pause, the kernel's answers would overflow the socket, and only its real timers
  // would repeat them. Peers must not get them yet, since the node may be ahead of `now`.
  is_deferring_ = true;
  while (read_socket(now)) {
  }
  is_deferring_ = false;
}

void Pump::retransmit(Instant now) {
  flows_.retransmit(true_time(now), added_);
  pass_added(now);
}

std::size_t Pump::reset(std::uint16_t port, Instant now) {
  forward_all(now);  // a reset needs the newest sequence numbers
  const std::size_t count = flows_.reset(port, true_time(now), added_);
  pass_added(now);
  return count;
}

void Pump::on_peer_reset(raft::NodeId peer, std::uint16_t peer_port, std::uint16_t own_port,
                         Instant now) {
  forward_all(now);  // a reset needs the newest sequence numbers
  flows_.on_peer_reset(peer, peer_port, own_port, true_time(now), added_);
  pass_added(now);
}

void Pump::flush() {
  if (capture_) capture_->flush();
}

void Pump::pass(const Packet& packet, std::string_view bytes, Instant now) {
  if (is_deferring_ && packet.dst != self_) {
    deferred_.emplace_back(bytes);
    return;
  }
  if (capture_) capture_->add(now.wall, bytes);
  if (packet.dst != self_) return to_peer_(packet, bytes);
  if (watch_) watch_(packet, bytes);
  if (!watch_ || is_in_virtual_time_) return socket_.send(bytes);
  unreleased_.emplace_back(bytes);
}

void Pump::release() {
  for (const std::string& bytes : unreleased_)
    socket_.send(bytes);
  unreleased_.clear();
}

void Pump::pass_added(Instant now) {
  for (const std::string& bytes : added_)
    pass(parse_packet(bytes).value(), bytes, now);
  added_.clear();
}

}  // namespace node
