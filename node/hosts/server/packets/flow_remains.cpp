// SPDX-License-Identifier: Apache-2.0
// The part of Flows that lets a connection outlive the node at one of its ends.
#include <algorithm>
#include <utility>

#include "node/hosts/server/packets/flows.h"
#include "proxy/wire/carriage.h"

namespace node {
namespace {

constexpr std::size_t kMaxAbortedFlows = 128;
// Only a proxy whose queue overflows loses a part of the remains.
constexpr unsigned kMaxTimeoutsAtGap = 10;
// Each retransmit needs an id that the dead node has not used.
constexpr proxy::MessageId kIdsPerRetransmit = proxy::MessageId{1} << 32;

}  // namespace

// The RST may still be on its way when this node ends, and would then be lost.
void Flows::on_own_reset(const Key& key, Flow flow) {
  if (!flow.is_open || flow.is_reset || flow.is_orphan) return;
  std::erase_if(aborted_, [&key](const auto& entry) { return entry.first == key; });
  if (aborted_.size() == kMaxAbortedFlows) aborted_.pop_front();
  aborted_.emplace_back(key, std::move(flow));
}

void Flows::pull_unsent(std::uint16_t window, Added& added) const {
  for (const auto& [key, flow] : flows_) {
    if (!flow.is_open || flow.is_reset || flow.is_orphan || flow.has_own_fin) continue;
    const Segment ack{
        .seq = flow.expected, .ack = flow.sent, .flags = Segment::kAck, .window = window};
    added.push_back(tcp_packet({{key.peer}, self_, key.peer_port, key.own_port, ack}));
  }
}

Flows::Added Flows::remains() const {
  Added ends;
  Added data;
  const auto add = [&](const Key& key, const Flow& flow, bool is_aborted) {
    if (key.peer == kMirror.value) return;
    const auto packet_at = [&](std::uint32_t seq, std::uint8_t flags) {
      const Segment segment{
          .seq = seq, .ack = flow.own_ack, .flags = flags, .window = flow.own_window};
      return Packet{self_, {key.peer}, key.own_port, key.peer_port, segment};
    };
    const std::size_t earlier = data.size();
    for (const auto& [segment, bytes] : flow.waiting) {
      const std::string_view text = tcp_data(parse_packet(bytes).value(), bytes);
      if (!text.empty()) data.push_back(tcp_packet(packet_at(segment.seq, Segment::kAck), text));
    }
    const bool ends_with_reset = is_aborted && !flow.has_own_fin;
    // on_peer_exit() needs no help for a FIN alone.
    if (data.size() == earlier && !ends_with_reset) return;
    ends.push_back(tcp_packet(packet_at(flow.has_own_fin ? flow.sent - 1 : flow.sent,
                                        ends_with_reset ? Segment::kRst : Segment::kFin)));
  };
  for (const auto& [key, flow] : flows_) {
    if (flow.is_open && !flow.is_reset && !flow.is_orphan) add(key, flow, false);
  }
  for (const auto& [key, flow] : aborted_) {
    if (!flows_.contains(key)) add(key, flow, true);
  }
  ends.append_range(std::move(data));
  return ends;
}

void Flows::on_remains(const Packet& packet, const PeerBytes& frame) {
  const auto found = flows_.find({packet.src.value, packet.dst_port, packet.src_port});
  if (!packet.tcp || found == flows_.end()) return;
  const Segment& segment = *packet.tcp;
  Flow& flow = found->second;
  if (segment.flags == Segment::kAck) {
    if (flow.remains) flow.remains->segments.emplace_back(segment, frame);
    return;
  }
  if (!flow.is_open || flow.is_reset || flow.is_orphan) return;
  flow.remains = {
      .end = segment.seq, .ends_with_reset = segment.has(Segment::kRst), .sent = flow.own_ack};
  if (!is_after(segment.ack, flow.acknowledged) || is_after(segment.ack, flow.sent)) return;
  flow.acknowledged = segment.ack;
  while (!flow.waiting.empty() && !is_after(flow.waiting.front().segment.end, segment.ack))
    flow.waiting.pop_front();
}

bool Flows::awaits_remains(const Packet& packet) const {
  const auto found = flows_.find({packet.src.value, packet.dst_port, packet.src_port});
  return found != flows_.end() && found->second.plays_remains();
}

void Flows::play_remains(const Key& key, Flow& flow, raft::Time now, Added& added,
                         bool is_timeout) {
  Remains& remains = flow.remains.value();
  if (!is_after(remains.end, flow.own_ack)) {
    if (remains.ends_with_reset) return reset_own_end(key, flow, now, added);
    flow.remains.reset();
    return close_own_end(key, flow, now, added);
  }
  auto& segments = remains.segments;
  while (!segments.empty() && !is_after(segments.front().first.end, flow.own_ack))
    segments.pop_front();
  // A running kernel scales its window by a factor that this class does not know.
  const std::uint32_t window =
      kernel_timers_disabled_ || flow.own_window == 0 ? flow.own_window : UINT16_MAX;
  if (is_timeout) {
    const bool has_gap = segments.empty() || is_after(segments.front().first.seq, flow.own_ack);
    // A process that only writes would wait for ever, where Linux answers its data with a reset.
    const bool only_writes = window == 0 && !flow.waiting.empty();
    if (only_writes || (has_gap && ++remains.timeouts_at_gap > kMaxTimeoutsAtGap))
      return reset_own_end(key, flow, now, added);
  }
  if (is_timeout || window == 0 || is_after(flow.own_ack, remains.sent))
    remains.sent = flow.own_ack;
  for (auto& [segment, frame] : segments) {
    if (!is_after(segment.end, remains.sent)) continue;
    const bool is_first = remains.sent == flow.own_ack;
    if (!is_first && (is_timeout || segment.end - flow.own_ack > window)) break;
    if (window == 0 && !is_timeout) break;
    frame.envelope.id += kIdsPerRetransmit;
    proxy::set_carriage(frame.envelope, proxy::Carriage::retransmitted_remains);
    if (drivers_.contains(key)) {
      added.push_back(frame.payload);
    } else {
      due_remains_.push_back(frame);
    }
    frame.envelope.carried.messages = 0;
    remains.sent = segment.end;
    flow.retransmit_at = now + kRetransmitInterval;
  }
}

}  // namespace node
