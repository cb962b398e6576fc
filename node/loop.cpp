// SPDX-License-Identifier: Apache-2.0
#include "node/loop.h"

#include <bit>
#include <csignal>
#include <deque>
#include <utility>

#include <fmt/format.h>

#include "node/disk_thread.h"
#include "node/hosts/kill_order.h"
#include "node/protocol/message_codec.h"
#include "node/server/machine.h"
#include "node/server/remote_clients.h"
#include "node/storage/posix_file.h"
#include "node/storage/wal.h"
#include "proxy/edge/descriptor.h"
#include "proxy/edge/log_file.h"
#include "proxy/edge/sockets.h"

namespace node {
namespace {

constexpr int kNetworkQueue = 10'000;  // messages queued for the proxy; further ones are dropped
constexpr int kControlQueue = 10'000;

class Loop {
 public:
  explicit Loop(const LoopSettings& settings);
  void run();

 private:
  void await_network();
  void run_once();
  void obey_kill_order();
  void on_disk_event();
  void read_control_messages();
  void on_control_messages();
  void on_network_messages();
  void on_client_frame(std::string_view payload, Requests& requests);
  void perform(Output& output);
  void step(Input input);
  void wait_as_slow_machine();
  void arm_timer();
  int burst() const { return machine_.per_event() == raft::Duration::zero() ? kBurst : 1; }
  void report(const FromNode& message);
  void flush_reports();
  void drop(std::string_view from, std::string_view why, std::size_t bytes);
  Instant now() const;

  const LoopSettings& settings_;
  proxy::LogFile log_;
  std::chrono::microseconds wall_offset_ = proxy::wall_offset();
  Machine machine_;
  RemoteClients remote_clients_;
  PosixDirectory folder_;
  Recovered recovered_;
  std::unique_ptr<Node> server_;
  DiskThread disk_;
  zmq::context_t context_;
  zmq::socket_t network_;
  zmq::socket_t control_;
  proxy::TimerDescriptor timer_;
  std::optional<raft::Time> wake_at_;  // as the node's clock shows it
  std::deque<ToNode> inbox_;           // messages of the orchestrator that wait for their turn
  std::deque<std::string> reports_;    // waiting for room in the orchestrator's socket
  std::uint64_t dropped_ = 0;
  bool has_stop_signal_ = false;
  bool stopped_ = false;
};

Loop::Loop(const LoopSettings& settings)
    : settings_(settings),
      log_(settings.log_path),
      remote_clients_(settings.server.raft.self, settings.server.incarnation),
      folder_(settings.state_folder),
      recovered_(recover(folder_, owner_of(settings.server))),
      server_(launch(settings.kind, settings.server, std::move(recovered_.restored),
                     {recovered_.wal_bytes, recovered_.torn_bytes})),
      disk_(folder_, recovered_, rewrite_size_for(settings.server.snapshot_threshold)),
      network_(proxy::connect_dealer(context_, connection_id(settings.server),
                                     settings.network_endpoint, kNetworkQueue,
                                     static_cast<std::int64_t>(proxy::kMaxFrame))),
      control_(proxy::connect_dealer(context_, node_name(settings.server.raft.self),
                                     settings.control_endpoint, kControlQueue,
                                     static_cast<std::int64_t>(kMaxControlMessage))) {}

Instant Loop::now() const {
  return machine_.at(proxy::monotonic_now(), wall_offset_);
}

void Loop::run() {
  await_network();
  perform(server_->start(now()));
  while (!stopped_)
    run_once();
  disk_.finish();
  flush_reports();
}

// Waits until both sockets are connected, so that a node that reports ready can send messages.
void Loop::await_network() {
  for (bool network = false, control = false; !network || !control;) {
    std::vector<zmq::pollitem_t> items{{nullptr, settings_.stop_fd, ZMQ_POLLIN, 0}};
    if (!network) items.push_back({network_.handle(), 0, ZMQ_POLLOUT, 0});
    if (!control) items.push_back({control_.handle(), 0, ZMQ_POLLOUT, 0});
    proxy::poll(items);
    if (items[0].revents != 0) throw std::runtime_error("stopped before the network was connected");
    for (const zmq::pollitem_t& item : items) {
      if (item.revents == 0) continue;
      if (item.socket == network_.handle()) network = true;
      if (item.socket == control_.handle()) control = true;
    }
  }
}

void Loop::run_once() {
  const auto control_events = static_cast<short>(ZMQ_POLLIN | (reports_.empty() ? 0 : ZMQ_POLLOUT));
  std::vector<zmq::pollitem_t> items{{network_.handle(), 0, ZMQ_POLLIN, 0},
                                     {control_.handle(), 0, control_events, 0},
                                     {nullptr, disk_.event_fd(), ZMQ_POLLIN, 0},
                                     {nullptr, timer_.get(), ZMQ_POLLIN, 0},
                                     {nullptr, settings_.stop_fd, ZMQ_POLLIN, 0},
                                     {nullptr, settings_.kill_order_fd, ZMQ_POLLIN, 0}};
  // The signal stays readable while a host waits for the end of its server.
  if (has_stop_signal_) items[4].events = 0;
  if (server_->descriptor() >= 0) items.push_back({nullptr, server_->descriptor(), ZMQ_POLLIN, 0});
  proxy::poll(items, /*wait=*/inbox_.empty());
  if (items[5].revents != 0) return obey_kill_order();
  if (items[4].revents != 0) {
    has_stop_signal_ = true;
    return step(Control{Stop{}});
  }
  if (items[2].revents != 0) on_disk_event();
  if (items[0].revents != 0) on_network_messages();
  if (items[1].revents != 0 || !inbox_.empty()) on_control_messages();
  const bool kind_is_readable = items.size() > 6 && items[6].revents != 0;
  if ((items[3].revents != 0 || kind_is_readable) && !stopped_) step(Wake{});
}

// Closing the context waits until the sockets have sent their messages.
void Loop::obey_kill_order() {
  perform(server_->step(now(), kill_order()));
  control_.set(zmq::sockopt::linger, 0);
  control_.close();
  network_.close();
  context_.close();
  ::raise(SIGKILL);
}

void Loop::on_disk_event() {
  disk_.rethrow_error();
  if (const auto completed = disk_.pop_completed()) step(Written{*completed});
}

void Loop::on_network_messages() {
  Requests requests;
  zmq::message_t frame;
  for (int n = 0; n < burst() && !stopped_ && proxy::receive(network_, frame); ++n) {
    const auto decoded = proxy::decode(proxy::text_of(frame));
    if (const auto* error = std::get_if<proxy::DecodeError>(&decoded)) {
      step(DamagedFrame{*error, frame.size()});
      continue;
    }
    const auto& [envelope, payload] = std::get<proxy::Frame>(decoded);
    if (envelope.type == proxy::MessageType::client) {
      on_client_frame(payload, requests);
      continue;
    }
    if (settings_.kind.speaks.is_hosted()) {
      step(PeerBytes{envelope, std::string(payload)});
      continue;
    }
    auto message = decode_message(payload);
    if (!message) {
      drop("the network", "not a Raft message", frame.size());
      continue;
    }
    step(PeerMessage{envelope, std::move(*message)});
  }
  if (!requests.requests.empty() && !stopped_) step(std::move(requests));
}

void Loop::on_client_frame(std::string_view payload, Requests& requests) {
  auto message = decode_to_node(payload);
  auto* request = message ? std::get_if<ClientRequest>(&*message) : nullptr;
  if (request == nullptr) return drop("the network", "not a client's request", payload.size());
  remote_clients_.note(*request);
  requests.requests.push_back(std::move(*request));
}

// Changes of the machine take effect at once: the end of a `slow` must not wait behind the events
// that the slow node has yet to handle.
void Loop::read_control_messages() {
  zmq::message_t frame;
  for (int n = 0; n < kBurst && proxy::receive(control_, frame); ++n) {
    auto message = decode_to_node(proxy::text_of(frame));
    if (!message) {
      drop("the orchestrator", message.error(), frame.size());
    } else if (const auto* change = std::get_if<ChangeMachine>(&*message)) {
      machine_.apply(change->fault, proxy::monotonic_now());
      report(MachineChanged{change->id});
      arm_timer();
    } else {
      inbox_.push_back(std::move(*message));
    }
  }
  flush_reports();
}

// Proposes all client requests of one burst together: one write, one message to each follower.
void Loop::on_control_messages() {
  read_control_messages();
  Requests requests;
  for (int n = 0; n < burst() && !stopped_ && !inbox_.empty(); ++n) {
    ToNode message = std::move(inbox_.front());
    inbox_.pop_front();
    if (auto* request = std::get_if<ClientRequest>(&message)) {
      requests.requests.push_back(std::move(*request));
    } else {
      step(input_of(std::move(message)));
    }
  }
  if (!requests.requests.empty() && !stopped_) step(std::move(requests));
}

// Carries out the effects of a step; nothing else in a node does. A crash can hit between any two
// of them. The evidence comes first, so every visible effect is explained by the log. A message
// that depends on a write, for example a vote, comes with a later output, after the sync.
void Loop::perform(Output& output) {
  if (!output.evidence.empty()) log_.append(output.evidence);
  server_->on_logged();
  for (raft::Write& write : output.writes)
    disk_.submit(std::move(write));
  for (const Send& send : output.sends) {
    proxy::send(network_, proxy::encode(send.envelope, encode_message(send.message)));
  }
  for (const PeerBytes& frame : output.frames)
    proxy::send(network_, proxy::encode(frame.envelope, frame.payload));
  for (const FromNode& message : output.replies) {
    if (const auto envelope = remote_clients_.envelope_of(message)) {
      proxy::send(network_, proxy::encode(*envelope, encode(message)));
    } else {
      report(message);
    }
  }
  flush_reports();
  wake_at_ = output.wake_at;
  arm_timer();
  stopped_ = stopped_ || output.stop;
}

void Loop::step(Input input) {
  if (machine_.per_event() > raft::Duration::zero()) wait_as_slow_machine();
  perform(server_->step(now(), std::move(input)));
}

// Ends early if the machine becomes faster, or if the node is to stop.
void Loop::wait_as_slow_machine() {
  const raft::Time from = proxy::monotonic_now();
  while (proxy::monotonic_now() < from + machine_.per_event()) {
    timer_.arm(from + machine_.per_event());
    std::vector<zmq::pollitem_t> items{{control_.handle(), 0, ZMQ_POLLIN, 0},
                                       {nullptr, timer_.get(), ZMQ_POLLIN, 0},
                                       {nullptr, settings_.stop_fd, ZMQ_POLLIN, 0},
                                       {nullptr, settings_.kill_order_fd, ZMQ_POLLIN, 0}};
    proxy::poll(items);
    if (items[3].revents != 0) obey_kill_order();
    if (items[0].revents != 0) read_control_messages();
    if (items[2].revents != 0) return;
  }
}

void Loop::arm_timer() {
  if (wake_at_) {
    timer_.arm(machine_.when(*wake_at_));
  } else {
    timer_.disarm();
  }
}

void Loop::report(const FromNode& message) {
  reports_.push_back(encode(message));
}

void Loop::flush_reports() {
  while (!reports_.empty() && proxy::send(control_, reports_.front()))
    reports_.pop_front();
}

// Warns about the 1st, 2nd, 4th, 8th, ... dropped message, so that a flood does not fill the log.
void Loop::drop(std::string_view from, std::string_view reason, std::size_t bytes) {
  ++dropped_;
  if (!std::has_single_bit(dropped_)) return;
  settings_.warn(fmt::format("dropped a message of {} bytes from {}: {} ({} dropped so far)", bytes,
                             from, reason, dropped_));
}

}  // namespace

void run_loop(const LoopSettings& settings) {
  Loop(settings).run();
}

}  // namespace node
