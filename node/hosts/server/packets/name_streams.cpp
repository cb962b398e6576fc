// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/name_streams.h"

#include "proxy/wire/numbers.h"

namespace node {
namespace {

constexpr std::size_t kLengthBytes = 2;

// Removes the whole queries from `unread`.
std::string responses_to(std::string& unread, const NameStreams::Answer& answer) {
  std::string responses;
  while (unread.size() >= kLengthBytes) {
    const std::size_t length = squall::big_endian(unread.substr(0, kLengthBytes));
    if (unread.size() < kLengthBytes + length) break;
    const std::string response = answer(std::string_view(unread).substr(kLengthBytes, length));
    unread.erase(0, kLengthBytes + length);
    if (response.empty()) continue;
    responses += {static_cast<char>(response.size() >> 8), static_cast<char>(response.size())};
    responses += response;
  }
  return responses;
}

}  // namespace

std::vector<std::string> NameStreams::on_packet(const Packet& packet, std::string_view bytes,
                                                const Answer& answer) {
  const Segment& segment = packet.tcp.value();
  const bool opens = segment.has(Segment::kSyn);
  if (opens) streams_[packet.src_port] = {.received = segment.seq};
  if (segment.has(Segment::kRst)) streams_.erase(packet.src_port);
  const auto found = streams_.find(packet.src_port);
  const bool is_news = found != streams_.end() && segment.seq == found->second.received &&
                       segment.end != segment.seq;
  if (!is_news) return {};

  Stream& stream = found->second;
  stream.received = segment.end;
  stream.unread += tcp_data(packet, bytes);
  const std::string data = responses_to(stream.unread, answer);
  const auto flags =
      static_cast<std::uint8_t>(Segment::kAck | (segment.flags & (Segment::kSyn | Segment::kFin)));
  const Packet reply{
      .src_port = packet.dst_port,
      .dst_port = packet.src_port,
      .tcp = Segment{.seq = stream.sent, .ack = segment.end, .flags = flags, .window = UINT16_MAX}};
  stream.sent += static_cast<std::uint32_t>(data.size()) + (opens ? 1U : 0U);
  if (segment.has(Segment::kFin)) streams_.erase(found);
  return {readdressed(tcp_packet(reply, data), destination_ip(bytes), source_ip(bytes))};
}

}  // namespace node
