// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/forwarder.h"

#include <algorithm>
#include <utility>

#include "node/protocol/protocol.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/carriage.h"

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

PacketForwarder::PacketForwarder(Site& site, raft::NodeId self, std::uint64_t nodes,
                                 const ServerSpec& spec, ToPeer to_peer)
    : self_(self),
      nodes_(nodes),
      to_peer_(std::move(to_peer)),
      is_in_virtual_time_(site.is_in_virtual_time()),
      address_file_(spec.nodes_folder),
      book_(address_file_.read()),
      own_ip_(book_.of(self).ip),
      name_server_{{self, nodes, spec.layout, spec.aliases}},
      socket_(site.enter_network(
          self, {book_, spec.layout.loopback_ports(self, nodes), spec.watches_dials})),
      flows_(self, site.is_in_virtual_time() ? KernelTimers::stopped : KernelTimers::running) {
  if (!spec.pcap.empty()) capture_.emplace(spec.pcap);
  if (spec.layout.is_on_loopback) loopback_.emplace(self, spec.layout);
}

// The next owner of an address would answer each retransmit with a reset.
void PacketForwarder::follow_moves(Instant now) {
  if (!book_.is_dynamic) return;
  const AddressBook next = address_file_.read();
  for (raft::NodeId peer{1}; peer.value <= nodes_; ++peer) {
    if (next.of(peer).ip == book_.of(peer).ip) continue;
    if (next.of(peer).hands_over) flows_.on_peer_reset(peer, 0, 0, true_time(now), added_);
    for (const std::string& reset : attempts_.refusals(next.of(peer).ip, own_ip_))
      socket_.send(reset);
  }
  pass_added(now);
  book_ = next;
}

std::string PacketForwarder::with_first_addresses(std::string_view bytes) {
  if (loopback_) return loopback_->outgoing(bytes);
  if (!parse_packet(bytes)) return {};
  if (is_in_virtual_time_ && !attempts_.on_sent(bytes)) return {};
  if (destination_ip(bytes) == kNameServerIp) answer_lookup(bytes);
  const raft::NodeId owner = book_.owner_of(destination_ip(bytes));
  return owner == raft::NodeId{} ? "" : readdressed(bytes, ip_of(self_), ip_of(owner));
}

std::string PacketForwarder::for_kernel(const Packet& packet, std::string_view bytes) const {
  if (loopback_) return loopback_->incoming(packet, bytes);
  return book_.is_dynamic ? readdressed(bytes, book_.of(packet.src).ip, own_ip_) : "";
}

void PacketForwarder::answer_lookup(std::string_view bytes) {
  const auto answer = [this](std::string_view query) {
    NameServer::Reply reply = name_server_.answer(query, book_);
    if (reply.met_broken_resolver) notices_.insert(Notice::met_broken_resolver);
    if (reply.met_wrong_record) notices_.insert(Notice::met_wrong_record);
    return std::move(reply.message);
  };
  if (const Packet packet = parse_packet(bytes).value(); packet.tcp) {
    for (const std::string& reply : name_streams_.on_packet(packet, bytes, answer))
      socket_.send(reply);
  } else if (const std::string response = answer(udp_data(bytes)); !response.empty()) {
    socket_.send(udp_reply(bytes, response));
  }
}

bool PacketForwarder::forward(Instant now) {
  for (const std::string& bytes : std::exchange(deferred_, {}))
    pass(parse_packet(bytes).value(), bytes, now);
  return read_socket(now);
}

bool PacketForwarder::read_socket(Instant now) {
  deliveries_since_read_ = 0;
  std::span<const std::string_view> packets = socket_.receive();
  follow_moves(now);
  std::vector<std::string> translated;
  const bool translates = book_.is_dynamic || loopback_;
  for (std::size_t i = 0; translates && i < packets.size(); ++i)
    translated.push_back(with_first_addresses(packets[i]));
  const std::vector<std::string_view> views(translated.begin(), translated.end());
  if (translates) packets = views;
  for (std::size_t i = 0; i < packets.size(); ++i) {
    const std::string_view bytes = packets[i];
    const auto packet = parse_packet(bytes);
    if (!packet || packet->dst.value == 0 || packet->dst == self_) continue;
    const bool is_mirrored = book_.has_remote_drivers && packet->dst == kMirror;
    if (packet->dst.value > nodes_ && packet->dst != kClientHost && !is_mirrored) continue;
    if (is_mirrored && !is_from_server(*packet)) server_ports_.insert(packet->dst_port);
    if (driver_connects_from_ && packet->dst.value <= nodes_ && flows_.is_new_syn(*packet))
      flows_.note_opener(*packet, driver_connects_from_(packet->src_port));
    const bool goes_on = flows_.on_sent(*packet, bytes, true_time(now), added_);
    pass_added(now);
    if (goes_on && !(is_in_virtual_time_ && is_needless_ack(*packet, packets.subspan(i + 1))))
      pass(*packet, bytes, now);
  }
  return !packets.empty();
}

void PacketForwarder::forward_all(Instant now) {
  for (int calls = 0; calls < kMaxForwardCalls && forward(now); ++calls) {
  }
}

void PacketForwarder::deliver(std::string_view bytes, std::uint32_t incarnation, Instant now,
                              bool is_of_driver) {
  const auto packet = parse_packet(bytes);
  if (packet && packet->dst == kMirror && book_.has_remote_drivers)
    return deliver(readdressed(bytes, ip_of(kMirror), ip_of(self_)), incarnation, now);
  if (!packet || packet->dst != self_) return;
  follow_moves(now);
  if (packet->tcp && packet->tcp->has(Segment::kSyn) && !packet->tcp->has(Segment::kAck))
    flows_.note_opener(*packet, is_of_driver);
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

void PacketForwarder::retransmit(Instant now) {
  flows_.retransmit(true_time(now), added_);
  pass_added(now);
}

std::size_t PacketForwarder::reset(std::uint16_t port, raft::NodeId paused_peer, Instant now) {
  forward_all(now);  // a reset needs the newest sequence numbers
  const std::size_t count = flows_.reset(port, true_time(now), added_, paused_peer);
  pass_added(now);
  return count;
}

void PacketForwarder::on_peer_reset(const proxy::Envelope& notice, Instant now) {
  forward_all(now);  // a reset needs the newest sequence numbers
  const raft::NodeId peer = host_at(notice.src);
  const auto [peer_port, own_port] = notice.ports;
  if (own_port == 0) {
    flows_.on_peer_exit(peer, true_time(now), added_);
  } else if (notice.carried.size > 0) {
    flows_.on_broken(peer, peer_port, own_port, true_time(now), added_);
  } else {
    flows_.on_peer_reset(peer, peer_port, own_port, true_time(now), added_);
  }
  pass_added(now);
}

void PacketForwarder::deliver_marked(const PeerBytes& frame, Instant now) {
  const auto packet = parse_packet(frame.payload);
  if (!packet || packet->dst != self_) return;
  const proxy::Carriage carriage = proxy::carriage_of(frame.envelope);
  if (carriage == proxy::Carriage::remains) return flows_.on_remains(*packet, frame);
  if (carriage != proxy::Carriage::retransmitted_remains) {
    return deliver(frame.payload, static_cast<std::uint32_t>(frame.envelope.src_incarnation), now,
                   /*is_of_driver=*/true);
  }
  if (flows_.awaits_remains(*packet)) pass(*packet, frame.payload, now);
}

Flows::Added PacketForwarder::take_remains(Instant now) {
  constexpr int kMaxRounds = 2000;  // another process of the node may still be writing
  // In real time the kernel scales the window, and a large one would overflow the socket.
  constexpr std::uint16_t kSmallWindow = 256;
  constexpr int kPatienceMs = 5;
  if (std::exchange(has_ended_, true)) return {};
  forward_all(now);
  for (int round = 0, idle = 0; round < kMaxRounds && idle < 2; ++round) {
    flows_.pull_unsent(is_in_virtual_time_ || idle > 0 ? UINT16_MAX : kSmallWindow, added_);
    if (added_.empty()) break;
    pass_added(now);
    const bool has_more = proxy::is_readable(descriptor(), is_in_virtual_time_ ? 0 : kPatienceMs);
    idle = has_more ? 0 : idle + 1;
    forward_all(now);
  }
  return flows_.remains();
}

void PacketForwarder::flush() {
  if (capture_) capture_->flush();
}

void PacketForwarder::pass(const Packet& packet, std::string_view bytes, Instant now) {
  if (has_ended_) {
    if (packet.dst != self_) return;
    const std::string translated = for_kernel(packet, bytes);
    return socket_.send(translated.empty() ? bytes : translated);
  }
  if (is_deferring_ && packet.dst != self_) {
    deferred_.emplace_back(bytes);
    return;
  }
  if (capture_) capture_->add(now.wall, bytes);
  if (packet.dst != self_) return to_peer_(packet, bytes);
  if (watch_) watch_(packet, bytes);
  const std::string translated = for_kernel(packet, bytes);
  if (!translated.empty()) bytes = translated;
  if (!watch_ || is_in_virtual_time_) return socket_.send(bytes);
  unreleased_.emplace_back(bytes);
}

void PacketForwarder::release() {
  for (const std::string& bytes : unreleased_)
    socket_.send(bytes);
  unreleased_.clear();
}

void PacketForwarder::pass_added(Instant now) {
  for (const std::string& bytes : added_)
    pass(parse_packet(bytes).value(), bytes, now);
  added_.clear();
}

}  // namespace node
