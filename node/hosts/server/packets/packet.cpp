// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/packet.h"

#include "proxy/wire/numbers.h"

namespace node {
namespace {

constexpr std::size_t kIpHeader = 20;
constexpr std::size_t kTcpHeader = 20;
constexpr std::size_t kUdpHeader = 8;
constexpr std::uint32_t kTcp = 6;
constexpr std::uint32_t kUdp = 17;
constexpr std::size_t kMaxTcpHeader = 60;
constexpr char kNoOption = 1;
constexpr char kTimestampOption = 8;
constexpr char kTimestampBytes = 10;

std::uint32_t big_endian_at(std::string_view bytes, std::size_t at, std::size_t size) {
  return squall::big_endian<std::uint32_t>(bytes.substr(at, size));
}

void put_big_endian(std::string& bytes, std::size_t at, std::size_t size, std::size_t number) {
  for (; size > 0; --size, number >>= 8)
    bytes[at + size - 1] = static_cast<char>(number & 0xff);
}

raft::NodeId node_at_ip(std::uint32_t ip) {
  return {(ip & ~0xffU) == kSubnet ? ip & 0xffU : 0};
}

// RFC 1071
std::size_t internet_checksum(std::string_view bytes, std::size_t sum) {
  for (std::size_t at = 0; at < bytes.size(); ++at)
    sum += std::size_t{static_cast<std::uint8_t>(bytes[at])} << (at % 2 == 0 ? 8 : 0);
  while (sum > 0xffff)
    sum = (sum & 0xffff) + (sum >> 16);
  return ~sum & 0xffff;
}

std::optional<Segment> parse_segment(std::string_view bytes) {
  if (bytes.size() < kTcpHeader) return std::nullopt;
  const std::size_t header = std::size_t{big_endian_at(bytes, 12, 1) >> 4} * 4;
  if (header < kTcpHeader || header > bytes.size()) return std::nullopt;
  Segment segment{.seq = big_endian_at(bytes, 4, 4),
                  .ack = big_endian_at(bytes, 8, 4),
                  .flags = static_cast<std::uint8_t>(bytes[13]),
                  .window = static_cast<std::uint16_t>(big_endian_at(bytes, 14, 2))};
  segment.end = segment.seq + static_cast<std::uint32_t>(bytes.size() - header) +
                (segment.has(Segment::kSyn) ? 1U : 0U) + (segment.has(Segment::kFin) ? 1U : 0U);
  return segment;
}

std::size_t tcp_header_begin(std::string_view bytes) {
  return std::size_t{big_endian_at(bytes, 0, 1) & 0xf} * 4;
}

std::size_t tcp_header_size(std::string_view bytes) {
  return std::size_t{big_endian_at(bytes, tcp_header_begin(bytes) + 12, 1) >> 4} * 4;
}

std::optional<std::size_t> find_timestamp(std::string_view bytes) {
  const std::size_t end = tcp_header_begin(bytes) + tcp_header_size(bytes);
  for (std::size_t at = tcp_header_begin(bytes) + kTcpHeader; at + kTimestampBytes <= end;) {
    if (bytes[at] == kTimestampOption) return at;
    const std::size_t size = bytes[at] == kNoOption ? 1 : big_endian_at(bytes, at + 1, 1);
    if (size == 0) break;
    at += size;
  }
  return std::nullopt;
}

void put_length_and_checksums(std::string& bytes) {
  const std::string_view all = bytes;
  const std::size_t tcp = tcp_header_begin(all);
  put_big_endian(bytes, 2, 2, all.size());
  put_big_endian(bytes, 10, 2, 0);
  put_big_endian(bytes, 10, 2, internet_checksum(all.substr(0, tcp), 0));
  const std::size_t pseudo_header =
      kTcp + all.size() - tcp + big_endian_at(all, 12, 4) + big_endian_at(all, 16, 4);
  put_big_endian(bytes, tcp + 16, 2, 0);
  put_big_endian(bytes, tcp + 16, 2, internet_checksum(all.substr(tcp), pseudo_header));
}

}  // namespace

std::string address_of(raft::NodeId node) {
  return ip_text(ip_of(node));
}

std::optional<Packet> parse_packet(std::string_view bytes) {
  if (bytes.size() < kIpHeader || big_endian_at(bytes, 0, 1) >> 4 != 4) return std::nullopt;
  const std::size_t header = tcp_header_begin(bytes);
  const std::size_t size = big_endian_at(bytes, 2, 2);
  if (header < kIpHeader || header > size || size > bytes.size()) return std::nullopt;
  Packet packet{node_at_ip(source_ip(bytes)), node_at_ip(destination_ip(bytes))};
  const std::uint32_t protocol = big_endian_at(bytes, 9, 1);
  const bool is_later_fragment = (big_endian_at(bytes, 6, 2) & 0x1fff) != 0;
  const std::string_view inner = bytes.substr(header, size - header);
  if (is_later_fragment || (protocol != kTcp && protocol != kUdp) || inner.size() < kUdpHeader)
    return packet;
  packet.src_port = static_cast<std::uint16_t>(big_endian_at(inner, 0, 2));
  packet.dst_port = static_cast<std::uint16_t>(big_endian_at(inner, 2, 2));
  if (protocol == kTcp) packet.tcp = parse_segment(inner);
  return packet;
}

std::string_view tcp_data(const Packet& packet, std::string_view bytes) {
  const Segment& segment = packet.tcp.value();
  const std::size_t size = segment.end - segment.seq - (segment.has(Segment::kSyn) ? 1U : 0U) -
                           (segment.has(Segment::kFin) ? 1U : 0U);
  return bytes.substr(big_endian_at(bytes, 2, 2) - size, size);
}

std::string tcp_packet(const Packet& packet, std::string_view data) {
  const Segment& segment = packet.tcp.value();
  std::string bytes(kIpHeader + kTcpHeader, '\0');
  bytes += data;
  put_big_endian(bytes, 0, 1, 0x40 | kIpHeader / 4);
  put_big_endian(bytes, 8, 1, 64);  // time to live
  put_big_endian(bytes, 9, 1, kTcp);
  put_big_endian(bytes, 12, 4, ip_of(packet.src));
  put_big_endian(bytes, 16, 4, ip_of(packet.dst));
  put_big_endian(bytes, kIpHeader, 2, packet.src_port);
  put_big_endian(bytes, kIpHeader + 2, 2, packet.dst_port);
  put_big_endian(bytes, kIpHeader + 4, 4, segment.seq);
  put_big_endian(bytes, kIpHeader + 8, 4, segment.ack);
  put_big_endian(bytes, kIpHeader + 12, 1, kTcpHeader / 4 << 4);
  put_big_endian(bytes, kIpHeader + 13, 1, segment.flags);
  put_big_endian(bytes, kIpHeader + 14, 2, segment.window);
  put_length_and_checksums(bytes);
  return bytes;
}

std::uint32_t source_ip(std::string_view bytes) {
  return big_endian_at(bytes, 12, 4);
}

std::uint32_t destination_ip(std::string_view bytes) {
  return big_endian_at(bytes, 16, 4);
}

// A fragment lacks most of the bytes that its checksum covers, so that is only adjusted (RFC 1624).
std::string readdressed(std::string_view bytes, std::uint32_t src, std::uint32_t dst) {
  std::string edited(bytes);
  put_big_endian(edited, 12, 4, src);
  put_big_endian(edited, 16, 4, dst);
  const auto adjust_checksum = [&](std::size_t at) {
    const std::size_t sum = std::size_t{~big_endian_at(bytes, at, 2) & 0xffff} +
                            ~big_endian_at(bytes, 12, 4) + ~big_endian_at(bytes, 16, 4) + src + dst;
    const std::size_t checksum = internet_checksum({}, sum);
    put_big_endian(edited, at, 2, checksum == 0 ? 0xffff : checksum);
  };
  adjust_checksum(10);
  const Packet packet = parse_packet(bytes).value();
  const std::size_t inner = tcp_header_begin(bytes);
  if (packet.tcp) adjust_checksum(inner + 16);
  const bool has_udp_checksum =
      !packet.tcp && packet.dst_port != 0 && big_endian_at(bytes, inner + 6, 2) != 0;
  if (has_udp_checksum) adjust_checksum(inner + 6);
  return edited;
}

std::string_view udp_data(std::string_view bytes) {
  const std::size_t begin = tcp_header_begin(bytes) + kUdpHeader;
  return big_endian_at(bytes, 9, 1) == kUdp && begin <= bytes.size() ? bytes.substr(begin) : "";
}

std::string udp_reply(std::string_view request, std::string_view data) {
  const Packet asked = parse_packet(request).value();
  std::string bytes(kIpHeader + kUdpHeader, '\0');
  bytes += data;
  put_big_endian(bytes, 0, 1, 0x40 | kIpHeader / 4);
  put_big_endian(bytes, 2, 2, bytes.size());
  put_big_endian(bytes, 8, 1, 64);  // time to live
  put_big_endian(bytes, 9, 1, kUdp);
  put_big_endian(bytes, 12, 4, destination_ip(request));
  put_big_endian(bytes, 16, 4, source_ip(request));
  put_big_endian(bytes, 10, 2, internet_checksum(std::string_view(bytes).substr(0, kIpHeader), 0));
  put_big_endian(bytes, kIpHeader, 2, asked.dst_port);
  put_big_endian(bytes, kIpHeader + 2, 2, asked.src_port);
  put_big_endian(bytes, kIpHeader + 4, 2, kUdpHeader + data.size());
  return bytes;
}

std::string without_timestamp(std::string_view bytes) {
  std::string edited(bytes);
  if (const auto at = find_timestamp(bytes)) {
    edited.replace(*at, kTimestampBytes, kTimestampBytes, kNoOption);
    put_length_and_checksums(edited);
  }
  return edited;
}

std::string with_timestamp_echo(std::string_view bytes, std::string_view echoed) {
  std::string edited(bytes);
  const auto at = find_timestamp(echoed);
  if (!at) return edited;
  std::string option{kNoOption, kNoOption, kTimestampOption, kTimestampBytes, 0, 0, 0, 1};
  option += echoed.substr(*at + 2, 4);
  const std::size_t header = tcp_header_size(bytes) + option.size();
  if (header > kMaxTcpHeader) return edited;
  edited.insert(tcp_header_begin(bytes) + kTcpHeader, option);
  put_big_endian(edited, tcp_header_begin(bytes) + 12, 1, header / 4 << 4);
  put_length_and_checksums(edited);
  return edited;
}

}  // namespace node
