// SPDX-License-Identifier: Apache-2.0
// Nodes with ports, names and numbers of their own: who is who, and what their kernels see.
#include "node/protocol/node_layout.h"

#include <gtest/gtest.h>

#include "node/hosts/server/lifecycle/placeholders.h"
#include "node/hosts/server/packets/loopback_peers.h"
#include "node/hosts/server/packets/name_server.h"
#include "node/hosts/server/packets/name_streams.h"

namespace node {
namespace {

using namespace std::string_literals;

constexpr raft::NodeId kFirst{1};
constexpr raft::NodeId kSecond{2};
constexpr std::uint16_t kEphemeral = 40000;

NodeLayout on_loopback() {
  const Port peers = Port::of_pattern("800{number}", 1);
  return {.is_on_loopback = true,
          .ports = {peers, Port::of_list({2379, 22379, 32379}), Port(9000)},
          .peer_port = peers};
}

std::string segment(std::uint32_t src, std::uint16_t src_port, std::uint32_t dst,
                    std::uint16_t dst_port, Segment tcp = {}, std::string_view data = {}) {
  return readdressed(tcp_packet({.src_port = src_port, .dst_port = dst_port, .tcp = tcp}, data),
                     src, dst);
}

TEST(OwnLayout, a_pattern_ends_where_it_gives_no_port) {
  EXPECT_EQ(Port::of_pattern("800{number}", 1).numbers.size(), 9U);
  EXPECT_EQ(Port::of_pattern("800{number}", 0).of(kFirst), 8000);
  EXPECT_EQ(Port::of_pattern("{number}2380", 1).of(raft::NodeId{7}), 0);
  EXPECT_FALSE(Port::of_pattern("x{number}", 1).is_set());
}

TEST(OwnLayout, an_address_names_its_node) {
  EXPECT_EQ(on_loopback().node_at("http://127.0.0.1:22379"), kSecond);
  EXPECT_EQ(on_loopback().node_at(":8001"), kFirst);
  EXPECT_EQ(on_loopback().node_at("localhost:9000"), std::nullopt);
  const NodeLayout from_zero{.first_number = 0, .hosts = {"raft-{number}.raft"}};
  EXPECT_EQ(from_zero.node_at("Raft-1.raft:7000"), kSecond);
  EXPECT_EQ(from_zero.node_at("n0"), kFirst);
  EXPECT_EQ(from_zero.node_at("n1"), kSecond);
  EXPECT_EQ(from_zero.node_at("tcp:10.77.0.1:6644"), kFirst);
  EXPECT_EQ(NodeLayout{}.node_at("n0"), std::nullopt);
}

TEST(OwnLayout, port_is_filled_unless_a_shell_names_it) {
  Placeholders values{.members = {kFirst, kSecond}, .layout = {.ports = {7000}, .peer_port = 7000}};
  values.settings.raft.self = kFirst;
  EXPECT_EQ(values.fill("f'{port}' {client_port} ${name}"), "f'7000' {client_port} ${name}");
  values.layout = on_loopback();
  EXPECT_EQ(values.fill("{port} {peers:{address}:{port}} ${port}"), "8001 127.0.0.1:8002 ${port}");
}

TEST(OwnLayout, each_kernel_sees_the_address_that_was_dialed) {
  for (const std::uint32_t dialed : {kLoopbackIp, ip_of(kSecond)}) {
    LoopbackPeers client(kFirst, on_loopback());
    LoopbackPeers server(kSecond, on_loopback());
    const std::string request = client.outgoing(segment(ip_of(kFirst), kEphemeral, dialed, 8002));
    EXPECT_EQ(request, segment(ip_of(kFirst), kEphemeral, ip_of(kSecond), 8002));
    EXPECT_EQ(server.incoming(parse_packet(request).value(), request),
              segment(ip_of(kFirst), kEphemeral, kLoopbackIp, 8002));
    const std::string reply =
        server.outgoing(segment(kLoopbackIp, 8002, ip_of(kFirst), kEphemeral));
    EXPECT_EQ(client.incoming(parse_packet(reply).value(), reply),
              segment(dialed, 8002, ip_of(kFirst), kEphemeral));
  }
}

TEST(OwnLayout, only_the_ports_of_running_peers_leave_a_node) {
  const LoopbackPorts ports = on_loopback().loopback_ports(kFirst, 2);
  EXPECT_EQ(ports.own, (std::vector<std::uint16_t>{8001, 2379, 9000}));
  EXPECT_EQ(ports.of_peers, (std::vector<std::uint16_t>{8002, 22379}));
}

const std::string kQueryHead = "ab\1\0\0\1\0\0\0\0\0\0"s;
const NameServer kNames{{kFirst, 3, {.hosts = {"db{number}.raft"}}}};

TEST(OwnLayout, the_name_server_knows_the_hosts_in_both_directions) {
  EXPECT_TRUE(kNames.answer(kQueryHead + "\3db2\4raft\0\0\1\0\1"s, {})
                  .message.ends_with("\0\4\12\115\0\2"s));
  const std::string reverse = "\0012\0010\00277\00210\7in-addr\4arpa\0\0\14\0\1"s;
  EXPECT_TRUE(kNames.answer(kQueryHead + reverse, {}).message.ends_with("\0\12\3db2\4raft\0"s));
}

TEST(OwnLayout, a_query_over_tcp_may_come_in_pieces) {
  NameStreams streams;
  const auto send = [&](Segment tcp, std::string_view data) {
    const std::string bytes = segment(ip_of(kFirst), kEphemeral, kNameServerIp, 53, tcp, data);
    return streams.on_packet(parse_packet(bytes).value(), bytes,
                             [](std::string_view query) { return "re " + std::string(query); });
  };
  const auto data_of = [](const std::string& bytes) {
    return std::string(tcp_data(parse_packet(bytes).value(), bytes));
  };
  EXPECT_EQ(parse_packet(send({.seq = 7, .flags = Segment::kSyn}, "").at(0))->tcp->ack, 8U);
  EXPECT_EQ(data_of(send({.seq = 8, .flags = Segment::kAck}, "\0\2"s).at(0)), "");
  EXPECT_EQ(data_of(send({.seq = 10, .flags = Segment::kAck}, "hi").at(0)), "\0\5re hi"s);
  EXPECT_TRUE(send({.seq = 10, .flags = Segment::kAck}, "hi").empty());
}

}  // namespace
}  // namespace node
