// SPDX-License-Identifier: Apache-2.0
#include "node/wire/tap/wire_tap.h"

#include <utility>

#include "raft/assert.h"

namespace node {

// Only the node's own SYN begins a connection, because its kernel may ignore any packet of a peer.
void WireTap::on_own_syn(const Key& key, const Segment& syn, raft::Time now) {
  // The kernel waits at most 120 s before it retransmits.
  constexpr std::chrono::seconds kLinger{130};
  if (now >= sweep_at_) {
    sweep_at_ = now + kLinger / 10;
    std::erase_if(connections_, [&](const auto& one) {
      return (one.second.is_closing || !one.second.in.stream) &&
             one.second.active_at + kLinger < now;
    });
  }
  Connection& connection = connections_[key];
  if (connection.out.stream && connection.out.stream->first_seq() == syn.seq + 1) return;
  connection = {};
  connection.out.stream.emplace(syn.seq + 1);
  if (syn.has(Segment::kAck)) connection.in.stream.emplace(syn.ack);
}

WireTap::News WireTap::on_packet(const Packet& packet, std::string_view data, raft::Time now) {
  RAFT_ASSERT(concerns(packet));
  const Segment& segment = *packet.tcp;
  const bool is_sent = packet.src == self_;
  const Key key = is_sent ? Key(packet.dst, packet.dst_port, packet.src_port)
                          : Key(packet.src, packet.src_port, packet.dst_port);
  if (is_sent && segment.has(Segment::kSyn)) on_own_syn(key, segment, now);
  News news;
  const auto found = connections_.find(key);
  if (found == connections_.end()) {
    // The kernel answers a peer's data with a reset, unless it still has the connection.
    if (is_sent && !data.empty()) news.problem = "a connection has outlived its reset";
    return news;
  }
  Connection& connection = found->second;
  connection.active_at = now;
  if (segment.has(Segment::kRst) || (is_sent && segment.has(Segment::kFin)))
    connection.is_closing = true;
  Direction& way = is_sent ? connection.out : connection.in;
  if (!way.stream && segment.has(Segment::kSyn) &&
      segment.ack == connection.out.stream->first_seq())
    way.stream.emplace(segment.seq + 1);
  if (segment.has(Segment::kFin)) way.fin = segment.end - 1;
  if (!way.stream || (data.empty() && !segment.has(Segment::kFin))) return news;

  news.connection = is_to_server(packet) ? packet.src_port : packet.dst_port;
  news.earlier_messages = way.messages;
  news.bytes = data.size();
  news.is_closing = connection.is_closing;
  try {
    if (connection.problem.empty()) decode(connection, packet, data, news);
  } catch (const decoders::Undecodable& error) {
    connection.problem = error.what();
    connection.decoder.reset();
  }
  way.messages += news.messages.size();
  news.problem = connection.problem.empty() ? news.doubt : connection.problem;
  return news;
}

void WireTap::decode(Connection& connection, const Packet& packet, std::string_view data,
                     News& news) {
  using decoders::kClient, decoders::kServer;
  const Segment& segment = packet.tcp.value();
  const bool is_sent = packet.src == self_;
  const decoders::Side from = is_to_server(packet) ? kClient : kServer;
  Direction& way = is_sent ? connection.out : connection.in;
  decoders::TcpStream& stream = way.stream.value();
  const std::string fresh = stream.add(segment.seq + (segment.has(Segment::kSyn) ? 1 : 0), data);
  news.bytes = fresh.size();
  if (!connection.decoder && !fresh.empty())
    connection.decoder = make_(
        {is_sent ? packet.dst : packet.src, is_sent == (from == kClient) ? kClient : kServer});
  if (!fresh.empty()) connection.decoder->feed(from, fresh, news);
  if (connection.decoder && way.fin == stream.next_seq() && !std::exchange(way.is_closed, true))
    connection.decoder->close(from, news);
}

}  // namespace node
