// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/simulated_transport.h"

#include <stdexcept>

#include "node/hosts/server/packets/packet.h"
#include "orchestrator/cluster/scheduled/scheduled_node.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace cluster {
namespace {

// From node to node, as measured with real processes on one machine.
constexpr LatencyRange kLinkLatency{raft::Duration(50), raft::Duration(150)};

LatencyRange link_latency_of(const scenario::Scenario& scenario) {
  if (!scenario::has_scheduled_kind(scenario)) return kLinkLatency;
  const DrawnLatencies drawn(scenario.seed);
  return {drawn.link / 3, drawn.link};
}

NodeId node_of(proxy::Address address) {
  return NodeId{static_cast<std::uint64_t>(address)};
}

// The receiver finds wrong bits by the checksum.
node::Input damaged(const proxy::Flight& flight) {
  return node::DamagedFrame{proxy::DecodeError::bad_checksum, flight.bytes};
}

}  // namespace

SimulatedTransport::SimulatedTransport(const scenario::Scenario& scenario,
                                       SimulatedNetwork& network, SimulatedQueue& queue,
                                       std::deque<SimulatedNode>& nodes)
    : network_(network), queue_(queue), nodes_(nodes), link_latency_(link_latency_of(scenario)) {}

void SimulatedTransport::send_to_peer(node::Send& send, std::uint64_t bytes) {
  const auto flight = network_.enter(send.envelope, bytes, send.message, queue_.now);
  schedule_network();
  if (flight) hand_over(*flight, std::move(send.message));
}

void SimulatedTransport::send_to_peer(node::PeerBytes& frame) {
  const auto flight = network_.enter(frame.envelope, proxy::kEnvelopeSize + frame.payload.size(),
                                     frame, queue_.now);
  schedule_network();
  if (flight) hand_over(*flight, std::move(frame));
}

void SimulatedTransport::send_request(NodeId to, const node::ClientRequest& request) {
  send_through_network(node::request_envelope(to, ++client_requests_), node::ToNode(request));
}

void SimulatedTransport::send_reply(const proxy::Envelope& envelope, node::FromNode&& reply) {
  send_through_network(envelope, std::move(reply));
}

template <class Message>
void SimulatedTransport::send_through_network(const proxy::Envelope& envelope, Message message) {
  const std::uint64_t bytes = proxy::kEnvelopeSize + node::encode(message).size();
  const auto flight = network_.enter(envelope, bytes, message, queue_.now);
  schedule_network();  // it may also have kept a copy of a message that passes at once
  if (flight) hand_over(*flight, std::move(message));
}

void SimulatedTransport::command(const proxy::Command& command) {
  proxy::Report report = proxy::Done{command.id};
  if (const auto* change = std::get_if<proxy::Change>(&command.request)) {
    const auto applied = network_.apply(*change, queue_.now);
    if (!applied) report = proxy::Refused{command.id, applied.error()};
    schedule_network();
  } else {
    report = proxy::Totals{command.id, network_.sums()};
  }
  queue_.schedule(queue_.after(kControlLatency), Event{NetworkReport{std::move(report)}});
}

void SimulatedTransport::announce(const proxy::Change& change) {
  const auto applied = network_.apply(change, queue_.now);
  if (!applied) throw std::logic_error(applied.error());
}

void SimulatedTransport::on_due() {
  if (network_due_ != queue_.now) return;  // another Due has replaced this one
  network_due_.reset();
  network_.advance(queue_.now, [this](const proxy::Flight& flight, Carried content, Time) {
    std::visit([&](auto& message) { hand_over(flight, std::move(message)); }, content);
  });
  schedule_network();
}

void SimulatedTransport::schedule_network() {
  for (const std::uint64_t watch : network_.pop_seen())
    queue_.schedule(queue_.after(kControlLatency), Event{NetworkReport{proxy::Seen{watch}}});
  const std::optional<Time> due = network_.next_due();
  if (!due || (network_due_ && *network_due_ <= *due)) return;
  network_due_ = due;
  queue_.schedule(*due, queued::Due{});
}

void SimulatedTransport::tell_losses() {
  for (const proxy::Envelope& notice : network_.pop_notices()) {
    if (notice.dst == proxy::kClients && notice.id == proxy::kNoticeOfLoss)
      queue_.schedule(queue_.now, Event{NetworkReport{proxy::Lost{notice.in_reply_to}}});
    if (notice.dst == proxy::kClients && !has_client_host()) continue;
    Time arrival = queue_.after(link_latency_);
    // A FIN overtakes neither the last data nor the reset of its connection.
    if (notice.id == proxy::kNoticeOfReset) arrival = network_.arrival(notice, arrival);
    queue_.schedule(arrival, queued::Arrival{node::host_at(notice.dst),
                                             static_cast<std::uint32_t>(notice.dst_incarnation),
                                             node::PeerBytes{notice, {}}});
  }
}

void SimulatedTransport::hand_over(const proxy::Flight& flight, raft::Message&& message) {
  hand_to_peer(flight, node::PeerMessage{flight.envelope, std::move(message)});
}

void SimulatedTransport::hand_over(const proxy::Flight& flight, node::PeerBytes&& message) {
  hand_to_peer(flight, std::move(message));
}

// A simulated connection has a window of 64 KiB, where Linux would send a large message at once.
// So that the message takes one latency, and not one for each window, its full segments and their
// ACKs take none.
bool SimulatedTransport::is_within_transfer(const proxy::Flight& flight,
                                            const node::Input& message) {
  const auto* bytes = std::get_if<node::PeerBytes>(&message);
  if (bytes == nullptr || (transfers_.empty() && bytes->payload.size() < node::kMtu)) return false;
  const std::optional<node::Packet> packet = node::parse_packet(bytes->payload);
  if (!packet || !packet->tcp || flight.envelope.ports.dst == 0) return false;
  const std::tuple forth(packet->src, packet->src_port, packet->dst, packet->dst_port);
  const std::tuple back(packet->dst, packet->dst_port, packet->src, packet->src_port);
  if (bytes->payload.size() == node::kMtu) {
    transfers_.insert(forth);
    return true;
  }
  if (packet->tcp->flags == node::Segment::kAck && packet->tcp->seq == packet->tcp->end)
    return transfers_.contains(back);
  transfers_.erase(forth);
  return false;
}

void SimulatedTransport::hand_to_peer(const proxy::Flight& flight, node::Input&& message) {
  const proxy::Envelope& envelope = flight.envelope;
  const SimulatedNode& receiver = receiver_of(envelope);
  if (!receiver.server || receiver.id != node::host_at(envelope.dst))
    return network_.dropped(flight, proxy::DropReason::peer_down, queue_.now);
  network_.delivered(flight);
  const Time drawn = queue_.after(link_latency_);
  const Time arrival = network_.arrival(
      envelope, is_within_transfer(flight, message) ? queue_.now + kLinkLatency.low : drawn);
  if (flight.damage != 0) message = damaged(flight);
  queue_.schedule(arrival, queued::Arrival{receiver.id, receiver.incarnation, std::move(message)});
}

void SimulatedTransport::hand_over(const proxy::Flight& flight, node::ToNode&& request) {
  SimulatedNode& receiver = receiver_of(flight.envelope);
  if (!receiver.server) return network_.dropped(flight, proxy::DropReason::peer_down, queue_.now);
  network_.delivered(flight);
  const Time arrival = network_.arrival(flight.envelope, queue_.after(link_latency_));
  if (flight.damage != 0) {
    return queue_.schedule(arrival,
                           queued::Arrival{receiver.id, receiver.incarnation, damaged(flight)});
  }
  receiver.remote_clients->note(std::get<node::ClientRequest>(request));
  queue_.schedule(arrival, queued::Control{receiver.id, receiver.incarnation, std::move(request)});
}

void SimulatedTransport::hand_over(const proxy::Flight& flight, node::FromNode&& answer) {
  const proxy::Envelope& envelope = flight.envelope;
  network_.delivered(flight);
  const Time arrival = network_.arrival(envelope, queue_.after(link_latency_));
  if (flight.damage != 0) return;  // the client discards the answer
  queue_.schedule(arrival, Event{NodeMessage{node_of(envelope.src),
                                             static_cast<std::uint32_t>(envelope.src_incarnation),
                                             std::move(answer)}});
}

}  // namespace cluster
