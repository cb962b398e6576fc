// SPDX-License-Identifier: Apache-2.0
// Follows the TCP connections of one node on its Raft port, and gives each to a decoder. It sees a
// packet when it leaves the node's kernel, or just before that gets it. It changes none.
#pragma once

#include <map>

#include "node/hosts/server/packets/packet.h"
#include "node/protocol/node_layout.h"
#include "node/wire/decoders/decoder.h"
#include "node/wire/decoders/tcp_stream.h"

namespace node {

class WireTap {
 public:
  // What one packet has added.
  struct News : decoders::Decoded {
    std::uint16_t connection = 0;        // the port of its client
    std::uint64_t earlier_messages = 0;  // in this direction of the connection
    std::size_t bytes = 0;
    bool is_closing = false;
    std::string problem;  // why they were not decoded; empty if they were
  };

  WireTap(raft::NodeId self, Port port, decoders::Factory make)
      : self_(self), port_(std::move(port)), make_(std::move(make)) {}

  bool concerns(const Packet& packet) const {
    return packet.tcp && (packet.src_port == port_.of(packet.src) || is_to_server(packet));
  }
  // Precondition: concerns(packet).
  News on_packet(const Packet& packet, std::string_view data, raft::Time now);
  std::size_t connections() const { return connections_.size(); }

 private:
  using Key = std::tuple<raft::NodeId, std::uint16_t, std::uint16_t>;  // the peer, its port, ours
  struct Direction {
    std::optional<decoders::TcpStream> stream;
    std::uint64_t messages = 0;
    std::optional<std::uint32_t> fin{};  // its sequence number
    bool is_closed = false;
  };
  struct Connection {
    Direction out;
    Direction in;
    std::unique_ptr<decoders::Decoder> decoder;
    std::string problem;
    raft::Time active_at{};
    bool is_closing = false;
  };

  bool is_to_server(const Packet& packet) const { return packet.dst_port == port_.of(packet.dst); }
  void on_own_syn(const Key& key, const Segment& syn, raft::Time now);
  void decode(Connection& connection, const Packet& packet, std::string_view data, News& news);

  const raft::NodeId self_;
  const Port port_;
  const decoders::Factory make_;
  std::map<Key, Connection> connections_;
  raft::Time sweep_at_{};
};

}  // namespace node
