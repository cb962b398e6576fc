// SPDX-License-Identifier: Apache-2.0
#include "proxy/relay.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>
#include <chrono>
#include <deque>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <zmq.hpp>

#include "proxy/connections.h"
#include "proxy/control.h"
#include "proxy/edge/descriptor.h"
#include "proxy/edge/log_file.h"
#include "proxy/edge/sockets.h"
#include "proxy/network_log.h"
#include "proxy/router.h"
#include "proxy/wire/carriage.h"

namespace proxy {
namespace {

// A turn of the loop reads at most this many messages from each source, so that none starves.
constexpr int kBurst = 1000;
constexpr int kControlQueue = 1000;  // reports that wait for the orchestrator
constexpr Duration kStall = std::chrono::milliseconds(10);  // the log records longer delays
// libzmq shares one receive buffer among messages up to this size. A held message would keep the
// whole buffer alive, so kept() copies it.
constexpr std::size_t kSharedBuffer = 8192;  // bytes

// Indexes of the items that the loop polls. Index 2 is the timer, which only wakes the loop.
constexpr std::size_t kNodes = 0;
constexpr std::size_t kControl = 1;
constexpr std::size_t kConnections = 3;
constexpr std::size_t kStop = 4;

// True for the 1st, 2nd, 4th, 8th, ... error, so that a flood of errors causes few warnings.
bool worth_a_warning(std::uint64_t count) {
  return std::has_single_bit(count);
}

// The frame for the time that it spends in the network.
zmq::message_t kept(zmq::message_t& frame) {
  if (frame.size() <= kSharedBuffer) return {frame.data(), frame.size()};
  zmq::message_t same;
  same.copy(frame);
  return same;
}

// The frame as the receiver shall get it. Other copies of it remain as they are.
zmq::message_t damaged(const zmq::message_t& frame, std::uint64_t damage) {
  zmq::message_t own(frame.data(), frame.size());
  damage_frame(own.data<char>(), own.size(), damage);
  return own;
}

// Each turn of the loop reads commands, held messages that are due and new messages, decides about
// all of them, writes the log, and only then sends.
class Relay {
 public:
  explicit Relay(const RelaySettings& settings);
  void run();

 private:
  struct Packet {
    Flight flight;
    zmq::message_t frame;
  };

  void wait();
  bool readable(std::size_t item) const;
  void read_commands(Time now);
  void on_command(const Command& command, Time now);
  void release_due(Time now);
  void read_messages(Time now);
  void on_frame(const zmq::message_t& sender, zmq::message_t& frame, Time now);
  void enter(const Envelope& envelope, zmq::message_t& frame, Time now);
  void read_connections(Time now);
  void reject(const zmq::message_t& sender, std::string_view detail, std::size_t bytes, Time now);
  void act(Time now);
  void hand_over(Packet& packet, Time now);
  void flush_log();
  void finish();

  const RelaySettings& settings_;
  LogFile log_file_;
  TimerDescriptor timer_;
  NetworkLog log_;
  Network network_;
  Traffic<zmq::message_t> traffic_;
  Peers peers_;
  std::vector<Backlog> backlogs_;  // by address
  zmq::context_t context_;
  zmq::socket_t nodes_;
  ConnectionMonitor connections_;
  zmq::socket_t control_;
  std::vector<Packet> outgoing_;        // to send at the end of this turn, after the log is written
  std::deque<Report> reports_;          // likewise; they wait while the orchestrator is away
  std::vector<zmq::pollitem_t> items_;  // see kNodes
  bool stopping_ = false;
  std::optional<std::uint64_t> stop_id_;  // of the stop command, if one came
  std::uint64_t rejected_messages_ = 0;
  std::uint64_t rejected_commands_ = 0;
};

Relay::Relay(const RelaySettings& settings)
    : settings_(settings),
      log_file_(settings.log_path),
      log_({.wall_offset = wall_offset(), .cap_bytes = settings.log_cap_bytes}),
      network_(settings.network, log_),
      traffic_(network_, settings.limits),
      peers_(settings.network.nodes),
      backlogs_(std::size_t{settings.network.nodes} + 1),
      nodes_(bind_router(context_, settings.network_endpoint)),
      connections_(context_, nodes_),
      control_(connect_dealer(context_, "proxy", settings.control_endpoint, kControlQueue,
                              static_cast<std::int64_t>(kMaxFrame))) {
  outgoing_.reserve(2 * std::size_t{kBurst});
  items_ = {{nodes_.handle(), 0, ZMQ_POLLIN, 0},
            {control_.handle(), 0, ZMQ_POLLIN, 0},
            {nullptr, timer_.get(), ZMQ_POLLIN, 0},
            {nullptr, connections_.fd(), ZMQ_POLLIN, 0}};
  if (settings.stop_fd >= 0) items_.push_back({nullptr, settings.stop_fd, ZMQ_POLLIN, 0});
}

void Relay::run() {
  reports_.emplace_back(Ready{nodes_.get(zmq::sockopt::last_endpoint)});
  read_connections(monotonic_now());
  while (!stopping_) {
    wait();
    const Time now = monotonic_now();
    stopping_ = readable(kStop);
    if (readable(kControl)) read_commands(now);
    if (readable(kConnections)) read_connections(now);
    if (!stopping_) release_due(now);
    // The remains of a node must not come after the news of its end, which they have preceded.
    if (!stopping_ && (readable(kNodes) || network_.has_notices())) read_messages(now);
    act(now);
  }
  finish();
}

void Relay::wait() {
  if (const auto due = traffic_.next_due()) {
    timer_.arm(*due);
  } else {
    timer_.disarm();
  }
  const bool reports_wait = !reports_.empty();
  items_[kControl].events = static_cast<short>(ZMQ_POLLIN | (reports_wait ? ZMQ_POLLOUT : 0));
  poll(items_);
}

bool Relay::readable(std::size_t item) const {
  return item < items_.size() && (items_[item].revents & ZMQ_POLLIN) != 0;
}

void Relay::read_commands(Time now) {
  zmq::message_t message;
  for (int n = 0; n < kBurst && !stopping_ && receive(control_, message); ++n) {
    const auto frame = decode_envelope(text_of(message));
    const auto* envelope = std::get_if<Envelope>(&frame);
    if (envelope != nullptr && envelope->src == kClients) {
      enter(*envelope, message, now);
      continue;
    }
    const auto command = decode_command(text_of(message));
    if (const auto* valid = std::get_if<Command>(&command)) {
      on_command(*valid, now);
      continue;
    }
    const auto& refused = std::get<Refused>(command);
    if (worth_a_warning(++rejected_commands_)) {
      settings_.warn(fmt::format("malformed control message (no. {}): {}", rejected_commands_,
                                 refused.reason));
    }
    reports_.emplace_back(refused);
  }
}

void Relay::on_command(const Command& command, Time now) {
  if (const auto* change = std::get_if<Change>(&command.request)) {
    if (const auto applied = traffic_.apply(*change, now)) {
      if (const auto* up = std::get_if<NodeUp>(change)) peers_.announce(up->node, up->peer);
      reports_.emplace_back(Done{command.id});
    } else {
      reports_.emplace_back(Refused{command.id, applied.error()});
    }
  } else if (std::holds_alternative<AskTotals>(command.request)) {
    reports_.emplace_back(Totals{command.id, traffic_.sums()});
  } else {
    stop_id_ = command.id;
    stopping_ = true;
  }
}

void Relay::release_due(Time now) {
  Duration late{};
  traffic_.advance(now, kBurst, [&](const Flight& flight, zmq::message_t frame, Time due) {
    late = std::max(late, now - due);
    outgoing_.push_back({flight, std::move(frame)});
  });
  if (late > kStall) log_.stalled(late, now);
}

void Relay::read_messages(Time now) {
  zmq::message_t sender;
  zmq::message_t frame;
  for (int n = 0; n < kBurst && receive(nodes_, sender); ++n) {
    // All frames of a message arrive together.
    std::size_t bytes = 0;
    std::size_t frames = 0;
    for (bool more = sender.more(); more; more = frame.more()) {
      receive(nodes_, frame);
      bytes += frame.size();
      ++frames;
    }
    if (frames == 1) {
      on_frame(sender, frame, now);
    } else {
      reject(sender, "not_one_frame", bytes, now);
    }
  }
}

void Relay::on_frame(const zmq::message_t& sender, zmq::message_t& frame, Time now) {
  const auto decoded = decode_envelope(text_of(frame));
  if (const auto* error = std::get_if<DecodeError>(&decoded)) {
    reject(sender, decode_error_name(*error), frame.size(), now);
    return;
  }
  const auto& envelope = std::get<Envelope>(decoded);
  const bool is_from_receiver = carriage_of(envelope) == Carriage::retransmitted_remains;
  // The requests of squall's own clients come on the control socket, the client host's packets
  // here.
  if ((envelope.src == kClients && !envelope.is_packet()) ||
      !peers_.has(is_from_receiver ? envelope.dst : envelope.src, text_of(sender))) {
    reject(sender, "src_is_not_sender", frame.size(), now);
    return;
  }
  enter(envelope, frame, now);
}

void Relay::enter(const Envelope& envelope, zmq::message_t& frame, Time now) {
  const auto flight = traffic_.enter(envelope, frame.size(), now, [&frame] { return kept(frame); });
  if (flight) outgoing_.push_back({*flight, std::move(frame)});
}

void Relay::read_connections(Time now) {
  while (const auto event = connections_.next())
    log_.connection(event->state, event->pid, now);
}

void Relay::reject(const zmq::message_t& sender, std::string_view detail, std::size_t bytes,
                   Time now) {
  network_.malformed(text_of(sender), detail, bytes, now);
  if (!worth_a_warning(++rejected_messages_)) return;
  std::string text;
  JsonLine(text).field("peer", text_of(sender)).field("what", detail).end_line();
  text.pop_back();
  settings_.warn(fmt::format("malformed message (no. {}): {}", rejected_messages_, text));
}

void Relay::act(Time now) {
  flush_log();
  for (Packet& packet : outgoing_)
    hand_over(packet, now);
  outgoing_.clear();
  flush_log();  // refused hand-overs
  for (const Envelope& notice : network_.pop_notices()) {
    if (notice.dst == kClients && notice.id == kNoticeOfLoss) {
      reports_.emplace_back(Lost{notice.in_reply_to});
      continue;
    }
    zmq::message_t frame(encode(notice, {}));
    send_to(nodes_, peers_.id_of(notice.dst), frame);
  }
  for (const std::uint64_t watch : network_.pop_seen())
    reports_.emplace_back(Seen{watch});
  while (!reports_.empty() && send(control_, encode(reports_.front())))
    reports_.pop_front();
}

void Relay::hand_over(Packet& packet, Time now) {
  const Address dst = packet.flight.envelope.dst;
  if (packet.flight.damage != 0) packet.frame = damaged(packet.frame, packet.flight.damage);
  if (dst == kClients && !packet.flight.envelope.is_packet()) {
    if (send(control_, text_of(packet.frame))) return network_.delivered(packet.flight);
    return network_.dropped(packet.flight, DropReason::backpressure, now);
  }
  if (packet.frame.size() > kSharedBuffer) {
    Backlog& backlog = backlogs_[static_cast<std::size_t>(dst)];
    if (!backlog.has_room(packet.frame.size()))
      return network_.dropped(packet.flight, DropReason::backpressure, now);
    packet.frame = backlog.counted(std::move(packet.frame));
  }
  switch (send_to(nodes_, peers_.id_of(dst), packet.frame)) {
    case HandOver::accepted:
      return network_.delivered(packet.flight);
    case HandOver::unreachable:
      return network_.dropped(packet.flight, DropReason::peer_down, now);
    case HandOver::full:
      return network_.dropped(packet.flight, DropReason::backpressure, now);
  }
}

void Relay::flush_log() {
  log_file_.append(log_.lines());
  log_.lines().clear();
}

void Relay::finish() {
  const Time now = monotonic_now();
  traffic_.shut_down(now);
  const Sums sums = network_.sums();
  log_.totals(sums, now);
  if (stop_id_) reports_.emplace_back(Totals{*stop_id_, sums});
  act(now);
  if (!reports_.empty())
    settings_.warn("the orchestrator is not connected: the last reports are lost");
  if (network_.in_flight() != 0 || !sums.balanced()) {
    throw std::logic_error(
        "the totals of the network do not balance; see network_total in its log");
  }
}

}  // namespace

void run_relay(const RelaySettings& settings) {
  Relay(settings).run();
}

}  // namespace proxy
