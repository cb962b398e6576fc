// SPDX-License-Identifier: Apache-2.0
// The addresses of the nodes, and the fields of IPv4, TCP and UDP that squall reads and writes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/protocol/address_book.h"
#include "raft/types.h"

namespace node {

// Few packets for a snapshot, and yet a burst of them fits the default limit of a socket's buffer.
inline constexpr std::size_t kMtu = 16'000;

// The first address of a node: "10.77.0.2" for n2.
std::string address_of(raft::NodeId node);

constexpr bool is_loopback(std::uint32_t ip) {
  return ip >> 24 == 127;
}

// The kernel's TCP timers run in real time. In virtual time none of them may fire.
enum class KernelTimers : std::uint8_t { running, stopped };

// Sequence numbers wrap around.
constexpr bool is_after(std::uint32_t one, std::uint32_t other) {
  return static_cast<std::int32_t>(one - other) > 0;
}

struct Segment {
  static constexpr std::uint8_t kFin = 1;
  static constexpr std::uint8_t kSyn = 2;
  static constexpr std::uint8_t kRst = 4;
  static constexpr std::uint8_t kAck = 16;

  bool has(std::uint8_t flag) const { return (flags & flag) != 0; }

  std::uint32_t seq = 0;
  std::uint32_t end = 0;  // past its data, SYN and FIN
  std::uint32_t ack = 0;
  std::uint8_t flags = 0;
  std::uint16_t window = 0;
};

struct Packet {
  // The kernel itself answers for a closed port: with a reset, or with ICMP, which has no ports.
  bool is_from_a_program() const { return dst_port != 0 && !(tcp && tcp->has(Segment::kRst)); }

  raft::NodeId src{};  // 0: an address outside the subnet
  raft::NodeId dst{};
  std::uint16_t src_port = 0;  // 0 unless it has a TCP or UDP header
  std::uint16_t dst_port = 0;
  std::optional<Segment> tcp{};
};

// Nothing if the bytes do not begin with an IPv4 header.
std::optional<Packet> parse_packet(std::string_view bytes);
// The payload of a TCP packet. `bytes` are those from which it was parsed.
std::string_view tcp_data(const Packet& packet, std::string_view bytes);
// A TCP packet with its checksums. `packet.tcp` must be set; its `end` is not used.
std::string tcp_packet(const Packet& packet, std::string_view data = {});

// These take bytes that parse_packet() accepts.
std::uint32_t source_ip(std::string_view bytes);
std::uint32_t destination_ip(std::string_view bytes);
std::string readdressed(std::string_view bytes, std::uint32_t src, std::uint32_t dst);
// Empty unless it is a UDP packet.
std::string_view udp_data(std::string_view bytes);
std::string udp_reply(std::string_view request, std::string_view data);

// These two take and return TCP packets. They edit the timestamp option of RFC 7323.
std::string without_timestamp(std::string_view bytes);
std::string with_timestamp_echo(std::string_view bytes, std::string_view echoed);

}  // namespace node
