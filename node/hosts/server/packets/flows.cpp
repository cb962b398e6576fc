// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/flows.h"

#include <tuple>
#include <utility>

namespace node {
namespace {

// The kernel waits 120 s at most before it retransmits a segment, and 1 s before the second SYN.
constexpr std::chrono::seconds kMaxFlowSilence{130};
constexpr std::chrono::milliseconds kSilenceAfterSyn{1500};
constexpr std::chrono::seconds kResetLinger{5};
// A server may have given up on a connection without a packet, so an old SYN is sent less often.
constexpr std::chrono::seconds kAgeOfOldSyn{2};
constexpr std::chrono::seconds kIntervalOfOldSyn{1};
// A server may count on a keep-alive to end a connection that its peer has forgotten.
constexpr raft::Duration kKeepAliveTime = std::chrono::seconds(2);

// Many more than a fast retransmit needs.
constexpr unsigned kMaxDuplicateAcks = 64;

// If the kernel had to retransmit its SYN-ACK, it would have no RTT sample, and would then
// retransmit data after three real seconds. So it gets the peer's ACK at once.
std::string handshake_ack(const Packet& answer) {
  const Segment& segment = answer.tcp.value();
  const Segment last{
      .seq = segment.ack, .ack = segment.end, .flags = Segment::kAck, .window = segment.window};
  return tcp_packet({answer.dst, answer.src, answer.dst_port, answer.src_port, last});
}

}  // namespace

bool Flows::on_sent(const Packet& packet, std::string_view bytes, raft::Time now, Added& added) {
  if (!packet.tcp) return true;
  const Segment& segment = *packet.tcp;
  const Key key{packet.dst.value, packet.src_port, packet.dst_port};
  if (segment.has(Segment::kRst)) {
    auto ended = flows_.extract(key);
    const bool answers_probe =
        kernel_timers_disabled_ && ended && !ended.mapped().is_open && segment.has(Segment::kAck);
    if (ended) on_own_reset(key, std::move(ended.mapped()));
    return !answers_probe;
  }
  if (kernel_timers_disabled_ && is_excess_duplicate_ack(key, segment)) return false;
  auto found = flows_.find(key);
  const bool is_known = found != flows_.end();
  if (!is_known && segment.end == segment.seq) return true;
  // No sysctl disables the SYN retransmission timer.
  if (kernel_timers_disabled_ && is_known && segment.has(Segment::kSyn) &&
      segment.end == found->second.sent)
    return false;
  if (!is_known || (segment.has(Segment::kSyn) && segment.end != found->second.sent)) {
    const Flow fresh{.sent = segment.seq, .acknowledged = segment.seq, .begun_at = now};
    found = flows_.insert_or_assign(key, fresh).first;
  }
  Flow& flow = found->second;
  if (flow.is_reset) {
    // The kernel accepts a RST only with the exact sequence number, which this ACK reveals.
    flow.expected = segment.ack;
    reset_own_end(key, flow, now, added);
    return false;
  }
  if (flow.is_orphan && !is_after(flow.expected, segment.ack)) flow.awaits_fin_ack = false;
  if (flow.is_orphan && !flow.remains && segment.end == segment.seq) return false;
  if (segment.has(Segment::kAck)) {
    flow.own_ack = segment.ack;
    if (!flow.is_open || is_after(segment.ack, flow.expected)) flow.expected = segment.ack;
    flow.is_open = true;
  }
  flow.has_own_fin = flow.has_own_fin || segment.has(Segment::kFin);
  flow.own_window = segment.window;
  flow.active_at = now;
  if (segment.end != segment.seq) remember(flow, segment, bytes, now);
  if (kernel_timers_disabled_ && segment.has(Segment::kSyn) && segment.has(Segment::kAck))
    added.push_back(handshake_ack(packet));
  if (!flow.plays_remains()) return true;
  play_remains(key, flow, now, added, /*is_timeout=*/false);
  return false;
}

void Flows::note_opener(const Packet& syn, bool is_driver) {
  const Key key = syn.src == self_ ? Key{syn.dst.value, syn.src_port, syn.dst_port}
                                   : Key{syn.src.value, syn.dst_port, syn.src_port};
  if (is_driver) {
    drivers_[key] = syn.src;
  } else {
    drivers_.erase(key);
  }
}

proxy::Carriage Flows::carriage_of(const Packet& packet) const {
  const auto driver = drivers_.find({packet.dst.value, packet.src_port, packet.dst_port});
  if (!packet.tcp || driver == drivers_.end()) return proxy::Carriage::plain;
  const bool asks = driver->second == self_ && packet.tcp->end != packet.tcp->seq;
  return asks ? proxy::Carriage::request_of_driver : proxy::Carriage::of_driver;
}

bool Flows::is_new_syn(const Packet& packet) const {
  if (!packet.tcp || !packet.tcp->has(Segment::kSyn) || packet.tcp->has(Segment::kAck))
    return false;
  const auto found = flows_.find({packet.dst.value, packet.src_port, packet.dst_port});
  return found == flows_.end() || found->second.sent != packet.tcp->end;
}

// The kernel answers each segment outside its window with an ACK, and its rate limit on those uses
// real time, so it is off. Two kernels may then answer each other for ever, and a link that
// duplicates packets doubles them in each direction.
bool Flows::is_excess_duplicate_ack(const Key& key, const Segment& segment) {
  if (segment.flags != Segment::kAck || segment.end != segment.seq) return false;
  DuplicateAcks& last = last_acks_[key];
  const auto content = [](const Segment& one) { return std::tie(one.seq, one.ack, one.window); };
  if (content(last.segment) != content(segment)) last = {segment};
  return ++last.count > kMaxDuplicateAcks;
}

void Flows::remember(Flow& flow, const Segment& segment, std::string_view bytes, raft::Time now) {
  if (!is_after(segment.end, flow.acknowledged)) return;
  std::deque<Unacknowledged>& waiting = flow.waiting;
  if (waiting.empty() || !is_after(segment.seq, waiting.front().segment.seq)) {
    // The kernel may coalesce segments when it retransmits, and then waits for the ACK of all.
    while (!waiting.empty() && !is_after(waiting.front().segment.end, segment.end))
      waiting.pop_front();
    waiting.push_front({segment, std::string(bytes)});
    flow.retransmit_at = now + kRetransmitInterval;
  } else if (is_after(segment.end, flow.sent)) {
    waiting.push_back({segment, std::string(bytes)});
  }
  if (is_after(segment.end, flow.sent)) flow.sent = segment.end;
}

// A SYN times out after one real second. The kernel then starts with a short retransmission
// timeout, and after a second one with a window of one segment, unless the SYN-ACK echoes the first
// SYN's timestamp. No other timestamp may count, since PAWS would drop old segments by real time.
std::optional<std::string> Flows::edited_handshake(const Packet& packet,
                                                   std::string_view bytes) const {
  if (!kernel_timers_disabled_ || !packet.tcp || !packet.tcp->has(Segment::kSyn))
    return std::nullopt;
  if (!packet.tcp->has(Segment::kAck)) return without_timestamp(bytes);
  const auto found = flows_.find({packet.src.value, packet.dst_port, packet.src_port});
  if (found == flows_.end() || found->second.is_open || found->second.waiting.empty())
    return std::nullopt;
  return with_timestamp_echo(bytes, found->second.waiting.front().bytes);
}

bool Flows::on_received(const Packet& packet, std::uint32_t incarnation, raft::Time now,
                        Added& added) {
  std::uint32_t& newest = incarnations_[packet.src.value];
  if (incarnation < newest) return false;
  if (incarnation > newest) {
    newest = incarnation;
    on_peer_reset(packet.src, 0, 0, now, added);
  }
  if (!packet.tcp) return true;
  const auto found = flows_.find({packet.src.value, packet.dst_port, packet.src_port});
  if (found == flows_.end() || found->second.is_reset) return true;
  const Segment& segment = *packet.tcp;
  Flow& flow = found->second;
  if (flow.plays_remains()) {
    // A restarted peer may need the same ports.
    if (segment.flags == Segment::kSyn) reset_own_end(found->first, flow, now, added);
    return false;
  }
  // For the kernel the handshake is over, and retransmit() answers this SYN again.
  if (kernel_timers_disabled_ && segment.flags == Segment::kSyn && segment.end == flow.expected)
    return false;
  // The kernel discards a RST with an inexact sequence number, and a segment from before its
  // window. If the flow believed one of them, it would stop retransmitting, and the kernel would
  // wait for ever.
  if (kernel_timers_disabled_ && flow.is_open && segment.has(Segment::kRst) &&
      segment.seq != flow.expected) {
    const bool refuses_old_syn = segment.seq == 0;
    if (!refuses_old_syn) reset_own_end(found->first, flow, now, added);
    return false;
  }
  const bool acknowledges_more = segment.has(Segment::kAck) &&
                                 is_after(segment.ack, flow.acknowledged) &&
                                 !is_after(segment.ack, flow.sent);
  // A late copy of a SYN has opened this connection, and the peer answers from the earlier one.
  // Linux would refuse that ACK, but after handshake_ack() the two ends would argue without end.
  const bool awaits_handshake =
      flow.is_open && !flow.waiting.empty() && flow.waiting.front().segment.has(Segment::kSyn);
  if (kernel_timers_disabled_ && awaits_handshake && segment.has(Segment::kAck) &&
      !segment.has(Segment::kRst) && !acknowledges_more) {
    reset_own_end(found->first, flow, now, added);
    return false;
  }
  if (kernel_timers_disabled_ && flow.is_open && is_after(flow.expected, segment.end)) return true;
  if (acknowledges_more) {
    flow.acknowledged = segment.ack;
    flow.retransmit_at = now + kRetransmitInterval;
    while (!flow.waiting.empty() && !is_after(flow.waiting.front().segment.end, segment.ack))
      flow.waiting.pop_front();
    // The link works again, and the other segments of its outage are probably lost too.
    if (std::exchange(flow.has_retransmitted, false)) {
      for (const Unacknowledged& lost : flow.waiting)
        added.push_back(lost.bytes);
    }
  }
  if (segment.has(Segment::kAck) && segment.ack == flow.acknowledged)
    flow.peer_window = segment.window;
  if (flow.is_open && !is_after(segment.seq, flow.expected) && is_after(segment.end, flow.expected))
    flow.expected = segment.end;
  flow.has_peer_fin = flow.has_peer_fin || segment.has(Segment::kFin);
  if (segment.has(Segment::kFin)) flow.peer_fin_end = segment.end;
  // The kernel stays connected after an inexact RST, and must still hear of the peer's end.
  const bool is_reset =
      segment.has(Segment::kRst) && (!flow.is_open || segment.seq == flow.expected);
  if (is_reset || (flow.has_own_fin && flow.has_peer_fin && flow.waiting.empty()))
    flows_.erase(found);
  return true;
}

// No packet tells that a server has given up on a connection attempt, or the kernel on a segment.
// It shows when the kernel misses its next retransmission.
bool Flows::is_abandoned(const Flow& flow, raft::Time now) const {
  const raft::Duration silence = now - flow.active_at;
  if (flow.is_reset) return silence > kResetLinger;
  if (flow.waiting.empty()) return !flow.is_open && silence > kMaxFlowSilence;
  if (kernel_timers_disabled_) return false;
  if (!flow.waiting.front().segment.has(Segment::kSyn)) return silence > kMaxFlowSilence;
  return silence > (flow.active_at - flow.begun_at) * 5 / 4 + kSilenceAfterSyn;
}

void Flows::retransmit(raft::Time now, Added& added) {
  last_acks_.clear();
  std::erase_if(flows_, [this, now](const auto& entry) { return is_abandoned(entry.second, now); });
  for (auto& [key, flow] : flows_) {
    if (now < flow.retransmit_at) continue;
    if (flow.plays_remains()) {
      play_remains(key, flow, now, added, /*is_timeout=*/true);
      continue;
    }
    // The other node is paused, down or far away, so the driver had better try another one.
    if (!flow.is_open && !flow.is_reset && drivers_.contains(key))
      reset_own_end(key, flow, now, added);
    // The kernel drops a FIN for which it has no room, and would then wait for ever.
    if (flow.awaits_fin_ack && !flow.is_reset) reset_own_end(key, flow, now, added);
    if (!flow.waiting.empty()) {
      added.push_back(flow.waiting.front().bytes);
      flow.retransmit_at = now + kRetransmitInterval;
    }
    if (kernel_timers_disabled_ && !flow.is_reset) emulate_kernel_timers(key, flow, now, added);
  }
}

void Flows::emulate_kernel_timers(const Key& key, Flow& flow, raft::Time now, Added& added) const {
  if (flow.waiting.empty()) {
    const bool is_idle = now - flow.active_at >= kKeepAliveTime;
    if (!flow.is_open || flow.has_own_fin || flow.is_orphan ||
        (flow.peer_window >= kMtu && !is_idle))
      return;
    // The peer answers an old segment with its current window, or with a reset.
    const Segment probe{.seq = flow.sent - 1,
                        .ack = flow.expected,
                        .flags = Segment::kAck,
                        .window = flow.own_window};
    added.push_back(tcp_packet({self_, {key.peer}, key.own_port, key.peer_port, probe}));
    flow.retransmit_at = now + (flow.peer_window < kMtu ? kRetransmitInterval : kKeepAliveTime);
  } else if (!flow.waiting.front().segment.has(Segment::kSyn)) {
    flow.has_retransmitted = true;
  } else if (now - flow.begun_at > kMaxFlowSilence) {
    reset_own_end(key, flow, now, added);
  } else if (now - flow.begun_at > kAgeOfOldSyn) {
    flow.retransmit_at = now + kIntervalOfOldSyn;
    // A socket that still connects drops a segment without flags. If the server has closed it, the
    // kernel answers with a reset, which ends the flow (RFC 9293, section 3.10.7).
    if (!flow.is_open)
      added.push_back(tcp_packet({{key.peer}, self_, key.peer_port, key.own_port, Segment{}}));
  }
}

std::size_t Flows::reset(std::uint16_t port, raft::Time now, Added& added,
                         raft::NodeId paused_peer) {
  std::size_t count = 0;
  for (auto& [key, flow] : flows_) {
    if (!flow.is_open || flow.is_reset) continue;
    if (drivers_.contains(key) && paused_peer == raft::NodeId{}) continue;
    if (port != 0 && port != key.own_port && port != key.peer_port) continue;
    if (paused_peer != raft::NodeId{}) {
      if (key.peer == paused_peer.value) reset_own_end(key, flow, now, added);
      continue;
    }
    // If the peer has missed a segment, it answers with an ACK, and the kernel with a second reset.
    const Segment segment{
        .seq = flow.sent, .ack = flow.expected, .flags = Segment::kRst | Segment::kAck};
    added.push_back(tcp_packet({self_, {key.peer}, key.own_port, key.peer_port, segment}));
    reset_own_end(key, flow, now, added);
    ++count;
  }
  return count;
}

void Flows::on_peer_reset(raft::NodeId peer, std::uint16_t peer_port, std::uint16_t own_port,
                          raft::Time now, Added& added) {
  for (auto& [key, flow] : flows_) {
    const bool is_meant = own_port == 0 ? key.peer == peer.value && flow.is_open
                                        : key == Key{peer.value, own_port, peer_port};
    // A packet of the next process may overtake the news that the last one has ended.
    if (is_meant && own_port == 0 && flow.remains && !flow.is_reset && !flow.is_orphan) {
      flow.is_orphan = true;
      play_remains(key, flow, now, added, /*is_timeout=*/false);
      continue;
    }
    const bool has_only_acknowledged = flow.is_orphan && flow.waiting.empty();
    // A dead node's reset of one connection comes before the news that it has closed all.
    const bool has_data_first = flow.remains && (flow.is_orphan || own_port != 0);
    if (is_meant && !flow.is_reset && !has_only_acknowledged && !has_data_first)
      reset_own_end(key, flow, now, added);
  }
}

void Flows::on_broken(raft::NodeId peer, std::uint16_t peer_port, std::uint16_t own_port,
                      raft::Time now, Added& added) {
  const auto found = flows_.find({peer.value, own_port, peer_port});
  if (found != flows_.end() && !found->second.is_reset)
    reset_own_end(found->first, found->second, now, added);
}

void Flows::on_peer_exit(raft::NodeId peer, raft::Time now, Added& added) {
  for (auto& [key, flow] : flows_) {
    if (key.peer != peer.value || !flow.is_open || flow.is_reset || flow.is_orphan) continue;
    if (flow.remains) {
      flow.is_orphan = true;
      play_remains(key, flow, now, added, /*is_timeout=*/false);
      continue;
    }
    // Linux resets a connection whose handshake is not over, or that has no room for more data.
    const bool has_backlog =
        flow.peer_window == 0 ||
        (!flow.waiting.empty() && flow.waiting.front().segment.has(Segment::kSyn));
    if (has_backlog) {
      reset_own_end(key, flow, now, added);
      continue;
    }
    flow.is_orphan = true;
    close_own_end(key, flow, now, added);
  }
}

void Flows::close_own_end(const Key& key, Flow& flow, raft::Time now, Added& added) const {
  if (flow.has_peer_fin && !is_after(flow.peer_fin_end, flow.expected)) return;
  const Segment fin{.seq = flow.expected++,
                    .ack = flow.acknowledged,
                    .flags = Segment::kFin | Segment::kAck,
                    .window = flow.peer_window};
  added.push_back(tcp_packet({{key.peer}, self_, key.peer_port, key.own_port, fin}));
  flow.has_peer_fin = flow.awaits_fin_ack = true;
  flow.retransmit_at = now + kRetransmitInterval;
}

void Flows::reset_own_end(const Key& key, Flow& flow, raft::Time now, Added& added) const {
  Segment segment{.seq = flow.expected, .flags = Segment::kRst};
  if (!flow.is_open) segment = {.ack = flow.sent, .flags = Segment::kRst | Segment::kAck};
  added.push_back(tcp_packet({{key.peer}, self_, key.peer_port, key.own_port, segment}));
  flow.is_reset = true;
  flow.active_at = now;
  flow.waiting.clear();
  flow.remains.reset();
}

}  // namespace node
