// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/simulated_cluster.h"

#include <algorithm>
#include <csignal>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "node/protocol/exit_codes.h"
#include "node/protocol/message_codec.h"
#include "node/server/server.h"
#include "orchestrator/cluster/node_kind.h"
#include "orchestrator/cluster/scheduled/scheduled_node.h"
#include "orchestrator/cluster/serialize_round_trip.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace cluster {
namespace {

using std::chrono::microseconds;

// As measured with real processes on one machine.
constexpr LatencyRange kBootLatency{microseconds(2000), microseconds(4000)};  // fork to Ready
constexpr LatencyRange kLinkLatency{microseconds(50), microseconds(150)};     // node to node
constexpr LatencyRange kControlLatency{microseconds(20), microseconds(80)};   // one way
constexpr LatencyRange kExitLatency{microseconds(200), microseconds(400)};  // kill -9 to NodeExited

// Checking for a signal costs more than handling an event, unless that runs threads.
constexpr unsigned kEventsPerSignalCheck = 1 << 10;

NodeId node_of(proxy::Address address) {
  return NodeId{static_cast<std::uint64_t>(address)};
}

proxy::Address address_of(NodeId node) {
  return static_cast<proxy::Address>(node.value);
}

// The receiver finds wrong bits by the checksum.
node::Input damaged(const proxy::Flight& flight) {
  return node::DamagedFrame{proxy::DecodeError::bad_checksum, flight.bytes};
}

template <class... Handlers>
struct Overloaded : Handlers... {
  using Handlers::operator()...;
};
template <class... Handlers>
Overloaded(Handlers...) -> Overloaded<Handlers...>;

}  // namespace

SimulatedCluster::SimulatedCluster(const scenario::Scenario& scenario,
                                   const evidence::RunFolder& folder, Messages messages,
                                   evidence::MemoryLogs* memory)
    : scenario_(scenario),
      messages_(messages),
      has_scheduled_nodes_(scenario::has_scheduled_kind(scenario)),
      random_(scenario.seed),
      link_latency_(kLinkLatency),
      folder_(folder),
      memory_(memory),
      network_(scenario, folder.network_log(), kWallOrigin,
               memory != nullptr ? &memory->network : nullptr),
      log_(folder.cluster_log()) {
  if (memory_ == nullptr) folder.make_nodes();
  if (const DrawnLatencies drawn(scenario.seed); has_scheduled_nodes_)
    link_latency_ = {drawn.link / 3, drawn.link};
  for (NodeId id{1}; id.value <= scenario.cluster.nodes; ++id) {
    Node& node = nodes_.emplace_back(node::owner_of(server_settings(scenario, id, 1)),
                                     node::Disk(disk_seed(scenario, id), scenario.log_disk));
    if (memory_ == nullptr) node.log.emplace(folder.node_log(id));
    if (has_scheduled_nodes_) node.supervisor = serial_supervisor_for(scenario, folder, id);
  }
  if (scenario::has_remote_clients(scenario))
    announce(proxy::NodeUp{proxy::kClients, proxy::Incarnation{1}});
}

void SimulatedCluster::start(NodeId id, std::uint32_t incarnation) {
  Node& node = node_at(id);
  if (node.up) throw std::logic_error(node::node_name(id) + " is up already");
  open_disk(node);
  node.up = true;
  node.incarnation = incarnation;
  node.remote_clients.emplace(id, incarnation);
  node.stop_asked = false;
  announce(proxy::NodeUp{address_of(id), static_cast<proxy::Incarnation>(incarnation)});
  schedule(now_ + draw(kBootLatency), Boot{id, incarnation});
}

void SimulatedCluster::kill(NodeId id) {
  Node& node = node_at(id);
  if (!node.up) return;
  if (!run_in_process(node, [&] { node.disk.crash(random_); })) return;
  end_process(node, {.asked = true, .signal = SIGKILL});
}

void SimulatedCluster::end(NodeId id, node::ProcessEnd how) {
  Node& node = node_at(id);
  if (node.ended != node::ProcessEnd::wiped) node.ended = how;
  if (!node.up) return settle_disk(node);
  if (how == node::ProcessEnd::power_lost) {
    node.disk.abandon();
    return end_process(node, {.asked = true, .signal = SIGKILL});
  }
  if (how != node::ProcessEnd::terminated || !node.server) return kill(id);
  node.stop_asked = true;
  if (node.supervisor) {  // its programs need time to stop
    hurry_disk(node);
    resume(node);
  }
  step(node, node::input_of(node::Stop{}));  // a signal overtakes the events that wait
}

void SimulatedCluster::pause(Node& node, std::uint64_t change, bool stopped) {
  if (!node.up) return;
  if (stopped) {
    node.paused = true;
  } else {
    resume(node);
  }
  send_to_orchestrator(node, draw(kControlLatency),
                       NodeMessage{node.id, node.incarnation, node::MachineChanged{change}});
}

void SimulatedCluster::resume(Node& node) {
  if (!std::exchange(node.paused, false)) return;
  if (std::exchange(node.boot_delayed, false)) schedule(now_, Boot{node.id, node.incarnation});
  change_machine(node);
  begin_sync(node);
  schedule_turn(node);
}

void SimulatedCluster::send(NodeId id, const node::ToNode& message) {
  Node& node = node_at(id);
  if (const auto* change = std::get_if<node::ChangeMachine>(&message)) {
    const auto* pause_or_end = std::get_if<node::Pause>(&change->fault);
    if (pause_or_end) return pause(node, change->id, pause_or_end->stopped);
  }
  if (!node.server) return;
  if (std::holds_alternative<node::Stop>(message)) node.stop_asked = true;
  node.last_to_node = std::max(node.last_to_node, now_ + draw(kControlLatency));
  schedule(node.last_to_node,
           Control{id, node.incarnation,
                   messages_ == Messages::values ? message : serialize_round_trip(message)});
}

void SimulatedCluster::request(NodeId id, const node::ClientRequest& request) {
  send_through_network(node::request_envelope(id, ++client_requests_), node::ToNode(request));
}

template <class Message>
void SimulatedCluster::send_through_network(const proxy::Envelope& envelope, Message message) {
  const std::uint64_t bytes = proxy::kEnvelopeSize + node::encode(message).size();
  const auto flight = network_.enter(envelope, bytes, message, now_);
  schedule_network();  // it may also have kept a copy of a message that passes at once
  if (flight) hand_over(*flight, std::move(message));
}

void SimulatedCluster::command(const proxy::Command& command) {
  proxy::Report report = proxy::Done{command.id};
  if (const auto* change = std::get_if<proxy::Change>(&command.request)) {
    const auto applied = network_.apply(*change, now_);
    if (!applied) report = proxy::Refused{command.id, applied.error()};
    schedule_network();
  } else {
    report = proxy::Totals{command.id, network_.sums()};
  }
  schedule(now_ + draw(kControlLatency), Event{NetworkReport{std::move(report)}});
}

Event SimulatedCluster::next(Time deadline) {
  while (events_.empty()) {
    if (!failure_.empty()) throw evidence::HarnessError(failure_);
    if (advance(deadline)) continue;
    happened_ = now_ = std::max(now_, deadline);
    return DeadlineReached{};
  }
  happened_ = events_.front().first;
  Event event = std::move(events_.front().second);
  events_.pop_front();
  return event;
}

bool SimulatedCluster::advance(Time deadline) {
  if (++events_since_signal_check_ % kEventsPerSignalCheck == 0 || has_scheduled_nodes_) {
    if (const auto signal = interrupts_.read()) events_.emplace_back(now_, Interrupted{*signal});
  }
  if (network_.has_notices()) tell_losses();
  const std::optional<Time> due = queue_.next_due();
  if (!due && deadline == Time::max())
    throw std::logic_error("the simulation has no more events and no deadline");
  if (!due || *due > deadline) return false;
  now_ = *due;
  std::optional<Scheduled> event = queue_.pop(now_);
  std::visit(
      Overloaded{[this](Boot& boot) { on_boot(boot); }, [this](Wake& wake) { on_wake(wake); },
                 [this](Turn& turn) { on_turn(turn); },
                 [this](SyncDone& done) { on_sync_done(done); },
                 [this](DiskReady& ready) { on_disk_ready(ready); },
                 [this](Control& control) { on_control(control); }, [this](Due&) { on_due(); },
                 [this](Arrival& arrival) { on_arrival(arrival); },
                 [this](Event& arrived) { on_event(arrived); }},
      *event);
  return true;
}

void SimulatedCluster::shut_down() {
  for (Node& node : nodes_) {
    resume(node);
    hurry_disk(node);
    if (auto* scheduled = dynamic_cast<ScheduledNode*>(node.server.get()))
      scheduled->limit_stop(kLastStopTimeout);
    order_disk(node.id, node::HaltAt{});
    if (node.server) {
      send(node.id, node::Stop{});
    } else {
      kill(node.id);
    }
  }
  const auto is_up = [](const Node& node) { return node.up; };
  const Time patience = now_ + kStopPatience;
  while (std::any_of(nodes_.begin(), nodes_.end(), is_up) && advance(patience)) {
  }
  for (Node& node : nodes_) {
    if (!node.up) continue;
    now_ = patience;
    if (memory_ == nullptr)
      log_.write(now_, wall(), "did_not_stop", node::node_name(node.id), "killed", 0);
    if (run_in_process(node, [&] { node.disk.crash(random_); }))
      end_process(node, {.signal = SIGKILL, .hung = true});
  }
  // Events on their way to the orchestrator still arrive. The rest of the queue has no effect any
  // more.
  while (const auto due = queue_.next_due()) {
    auto left = queue_.pop(*due);
    if (auto* event = std::get_if<Event>(&*left)) {
      now_ = std::max(now_, *due);
      on_event(*event);
    }
  }
  network_.shut_down(now_);
  if (memory_ != nullptr) return;
  flush();
  for (Node& node : nodes_) {
    if (!node.supervisor) node.disk.copy_to(folder_.node_state(node.id));
  }
}

void SimulatedCluster::reseed(std::uint64_t seed) {
  random_ = raft::Random(seed);
  network_.reseed(seed);
  fork_seed_ = seed;
  for (Node& node : nodes_) {
    node.disk_model().reseed(raft::mix(seed) ^ node.id.value);
    if (node.supervisor) node.supervisor->reseed(random_.next());
    // Other kinds take a seed only when they start.
    if (auto* own = dynamic_cast<node::Server*>(node.server.get())) own->reseed(random_.next());
  }
}

void SimulatedCluster::flush() {
  if (memory_ != nullptr) return;
  network_.flush();
  for (Node& node : nodes_)
    node.log->flush();
}

void SimulatedCluster::on_boot(const Boot& boot) {
  Node& node = node_at(boot.node);
  if (!node.up || node.incarnation != boot.incarnation) return;
  if (node.paused) {
    node.boot_delayed = true;
    return;
  }
  if (waits_for_disk(node)) return;
  node::Output* output = nullptr;
  run_in_process(node, [&] {
    node::ServerSettings settings = server_settings(scenario_, node.id, node.incarnation);
    if (node.supervisor) {
      settings.seed ^= fork_seed_;
      node.server = std::make_unique<ScheduledNode>(*node.supervisor, scenario_, settings, folder_);
      output = &node.server->start(node.clock(now_));
      return;
    }
    node.disk.rewrite_from(node::rewrite_size_for(settings.snapshot_threshold));
    node::Recovered recovered = node.disk.open();
    report_disk(node);
    if (node.disk.is_stuck() && waits_for_disk(node)) return;
    settings.seed ^= fork_seed_;
    node.server = node::launch(launch_of(scenario_.cluster, settings, folder_), settings,
                               std::move(recovered.restored),
                               node::RecoveryNotes{recovered.wal_bytes, recovered.torn_bytes});
    if (auto* own = dynamic_cast<node::Server*>(node.server.get()); own && memory_) {
      memory_->of(node.id).begin_incarnation(node.incarnation);
      own->send_events_to(memory_->of(node.id));
    }
    output = &node.server->start(node.clock(now_));
  });
  if (output != nullptr) perform(node, *output);
}

void SimulatedCluster::on_wake(const Wake& wake) {
  Node* node = running(wake.node, wake.incarnation);
  // Another Wake has replaced this one.
  if (!node || node->wake_scheduled != now_) return;
  node->wake_scheduled.reset();
  if (!node->has(Node::Source::timer, now_)) return schedule_wake(*node);
  if (node->is_free()) return step(*node, node::Wake{});
  schedule_turn(*node);
}

void SimulatedCluster::on_turn(const Turn& turn) {
  Node* node = running(turn.node, turn.incarnation);
  if (!node || !node->turn_since || now_ < node->turn_ends()) return;
  node->turn_since.reset();
  if (node->paused) return;
  if (node->machine.per_event() > raft::Duration::zero()) {
    handle_waiting(*node, node->source, 1);
  } else {
    for (const Node::Source source : Node::kSources) {
      if (node->server && node->has(source, now_)) handle_waiting(*node, source, node::kBurst);
    }
  }
  if (node->server) schedule_turn(*node);
}

void SimulatedCluster::on_control(Control& control) {
  Node* node = running(control.node, control.incarnation);
  if (!node) return;
  if (const auto* change = std::get_if<node::ChangeMachine>(&control.message)) {
    node->inbox.changes.push_back(*change);
    return change_machine(*node);
  }
  // Requests that arrive at the same time are handled together, in one turn.
  const bool is_request = std::holds_alternative<node::ClientRequest>(control.message);
  if (node->is_free() && !is_request) {
    return step(*node, node::input_of(std::move(control.message)));
  }
  node->inbox.control.push_back(std::move(control.message));
  schedule_turn(*node);
}

void SimulatedCluster::on_event(Event& event) {
  const auto* exited = std::get_if<NodeExited>(&event);
  if (exited != nullptr && !exited->expected && !exited->hung && failure_.empty() &&
      !exited->crashed && exited->disk == node::DiskExcuse::none &&
      node::ended_by_environment(exited->exit_code, exited->signal)) {
    failure_ = environment_failure(
        scenario::kind_of(scenario::settings_of(scenario_.cluster, exited->node)), *exited);
  }
  events_.emplace_back(now_, std::move(event));
}

void SimulatedCluster::on_due() {
  if (network_due_ != now_) return;  // another Due has replaced this one
  network_due_.reset();
  network_.advance(now_, [this](const proxy::Flight& flight, Carried content, Time) {
    std::visit([&](auto& message) { hand_over(flight, std::move(message)); }, content);
  });
  schedule_network();
}

void SimulatedCluster::schedule_network() {
  for (const std::uint64_t watch : network_.pop_seen())
    schedule(now_ + draw(kControlLatency), Event{NetworkReport{proxy::Seen{watch}}});
  const std::optional<Time> due = network_.next_due();
  if (!due || (network_due_ && *network_due_ <= *due)) return;
  network_due_ = due;
  schedule(*due, Due{});
}

void SimulatedCluster::tell_losses() {
  for (const proxy::Envelope& notice : network_.pop_notices()) {
    if (notice.dst == proxy::kClients) {
      schedule(now_, Event{NetworkReport{proxy::Lost{notice.in_reply_to}}});
      continue;
    }
    schedule(now_ + draw(link_latency_),
             Arrival{node_of(notice.dst), static_cast<std::uint32_t>(notice.dst_incarnation),
                     node::PeerBytes{notice, {}}});
  }
}

void SimulatedCluster::on_arrival(Arrival& arrival) {
  Node* node = running(arrival.node, arrival.incarnation);
  if (!node) return;
  if (node->is_free()) return step(*node, std::move(arrival.message));
  node->inbox.network.push_back(std::move(arrival.message));
  schedule_turn(*node);
}

void SimulatedCluster::schedule_turn(Node& node) {
  if (node.begin_turn(now_)) schedule(node.turn_ends(), Turn{node.id, node.incarnation});
}

void SimulatedCluster::handle_waiting(Node& node, Node::Source source, int burst) {
  switch (source) {
    case Node::Source::disk:
      return step(node, node::Written{*std::exchange(node.inbox.written, std::nullopt)});
    case Node::Source::network:
      for (int n = 0; n < burst && !node.inbox.network.empty(); ++n) {
        node::Input message = std::move(node.inbox.network.front());
        node.inbox.network.pop_front();
        step(node, std::move(message));
      }
      return;
    case Node::Source::control:
      return handle_control_messages(node, burst);
    case Node::Source::timer:
      return step(node, node::Wake{});
  }
}

// The server proposes all requests of a burst together.
void SimulatedCluster::handle_control_messages(Node& node, int burst) {
  node::Requests requests;
  for (int n = 0; n < burst && !node.inbox.control.empty(); ++n) {
    node::ToNode message = std::move(node.inbox.control.front());
    node.inbox.control.pop_front();
    if (auto* request = std::get_if<node::ClientRequest>(&message)) {
      requests.requests.push_back(std::move(*request));
    } else {
      step(node, node::input_of(std::move(message)));
    }
  }
  if (!requests.requests.empty() && node.server) step(node, std::move(requests));
}

void SimulatedCluster::change_machine(Node& node) {
  if (node.paused) return;
  for (const node::ChangeMachine& change : std::exchange(node.inbox.changes, {})) {
    node.machine.apply(change.fault, now_);
    node.wake_scheduled.reset();  // its time was computed from the old clock
    nudge(node);
    schedule_wake(node);
    if (node.turn_since) {
      schedule(std::max(node.turn_ends(), now_), Turn{node.id, node.incarnation});
    }
    send_to_orchestrator(node, draw(kControlLatency),
                         NodeMessage{node.id, node.incarnation, node::MachineChanged{change.id}});
  }
}

// Inputs and messages travel by reference: a move at each call on their way is a measurable cost.
void SimulatedCluster::step(Node& node, node::Input&& input) {
  node::Output* output = nullptr;
  const std::uint32_t logged = memory_ != nullptr ? memory_->of(node.id).events.lines() : 0;
  if (run_in_process(node,
                     [&] { output = &node.server->step(node.clock(now_), std::move(input)); })) {
    perform(node, *output);
  } else if (memory_ != nullptr) {
    memory_->of(node.id).events.cut_to(
        logged);  // a process that crashes within a step logs nothing
  }
}

void SimulatedCluster::end_by(Node& node, const std::exception& error) {
  node.disk.abandon();
  // No fault of the disk may excuse it.
  if (node.is_harness_error(error, scenario_.cluster) && failure_.empty())
    failure_ = fmt::format("{}: {}", node::node_name(node.id), error.what());
  end_process(node, Node::End::by(error));
}

void SimulatedCluster::perform(Node& node, node::Output& output) {
  if (node.log) {
    node.log->append(output.evidence);
  } else if (!output.evidence.empty()) {
    memory_->of(node.id).on_lines(output.evidence);
  }
  for (raft::Write& write : output.writes) {
    node.disk.submit(std::move(write));
    begin_sync(node);
  }
  for (node::Send& send : output.sends) {
    std::uint64_t bytes = proxy::kEnvelopeSize;
    const bool encoded = run_in_process(node, [&] {
      if (messages_ == Messages::encoded) send = serialize_round_trip(send);
      bytes += node::encoded_size(send.message);  // faster than encoding it only for its size
    });
    if (!encoded) return;
    send_to_peer(send, bytes);
  }
  for (node::PeerBytes& frame : output.frames) {
    const auto flight =
        network_.enter(frame.envelope, proxy::kEnvelopeSize + frame.payload.size(), frame, now_);
    schedule_network();
    if (flight) hand_over(*flight, std::move(frame));
  }
  for (node::FromNode& reply : output.replies) {
    if (messages_ == Messages::encoded) reply = serialize_round_trip(reply);
    send_reply(node, std::move(reply));
  }
  if (node.supervisor) report_disk(node);
  if (output.stop) {
    if (run_in_process(node, [&] { node.disk.close(); })) {
      end_process(node, {.asked = node.stop_asked, .exit_code = node::kStopped});
    }
    return;
  }
  node.wake_at = output.wake_at;
  schedule_wake(node);
}

void SimulatedCluster::send_reply(Node& node, node::FromNode&& reply) {
  if (const auto envelope = node.remote_clients->envelope_of(reply)) {
    return send_through_network(*envelope, std::move(reply));
  }
  send_to_orchestrator(node, draw(kControlLatency),
                       NodeMessage{node.id, node.incarnation, std::move(reply)});
}

void SimulatedCluster::send_to_peer(node::Send& send, std::uint64_t bytes) {
  const auto flight = network_.enter(send.envelope, bytes, send.message, now_);
  schedule_network();
  if (flight) hand_over(*flight, std::move(send.message));
}

void SimulatedCluster::hand_over(const proxy::Flight& flight, raft::Message&& message) {
  hand_to_peer(flight, node::PeerMessage{flight.envelope, std::move(message)});
}

void SimulatedCluster::hand_over(const proxy::Flight& flight, node::PeerBytes&& message) {
  hand_to_peer(flight, std::move(message));
}

void SimulatedCluster::hand_to_peer(const proxy::Flight& flight, node::Input&& message) {
  const proxy::Envelope& envelope = flight.envelope;
  const Node& receiver = node_at(node_of(envelope.dst));
  if (!receiver.server) return network_.dropped(flight, proxy::DropReason::peer_down, now_);
  network_.delivered(flight);
  const Time arrival = network_.arrival(envelope, now_ + draw(link_latency_));
  if (flight.damage != 0) message = damaged(flight);
  schedule(arrival, Arrival{receiver.id, receiver.incarnation, std::move(message)});
}

void SimulatedCluster::hand_over(const proxy::Flight& flight, node::ToNode&& request) {
  Node& receiver = node_at(node_of(flight.envelope.dst));
  if (!receiver.server) return network_.dropped(flight, proxy::DropReason::peer_down, now_);
  network_.delivered(flight);
  const Time arrival = network_.arrival(flight.envelope, now_ + draw(link_latency_));
  if (flight.damage != 0) {
    return schedule(arrival, Arrival{receiver.id, receiver.incarnation, damaged(flight)});
  }
  receiver.remote_clients->note(std::get<node::ClientRequest>(request));
  schedule(arrival, Control{receiver.id, receiver.incarnation, std::move(request)});
}

void SimulatedCluster::hand_over(const proxy::Flight& flight, node::FromNode&& answer) {
  const proxy::Envelope& envelope = flight.envelope;
  network_.delivered(flight);
  const Time arrival = network_.arrival(envelope, now_ + draw(link_latency_));
  if (flight.damage != 0) return;  // the client discards the answer
  schedule(arrival, Event{NodeMessage{node_of(envelope.src),
                                      static_cast<std::uint32_t>(envelope.src_incarnation),
                                      std::move(answer)}});
}

void SimulatedCluster::schedule_wake(Node& node) {
  if (!node.wake_at) return;
  const Time at = std::max(node.machine.when(*node.wake_at), now_);
  if (node.wake_scheduled && *node.wake_scheduled <= at) return;
  node.wake_scheduled = at;
  schedule(at, Wake{node.id, node.incarnation});
}

void SimulatedCluster::end_process(Node& node, Node::End how) {
  NodeExited exited =
      node.end(std::move(how), scenario::kind_of(scenario::settings_of(scenario_.cluster, node.id)),
               folder_);
  settle_disk(node);
  send_to_orchestrator(node, draw(kExitLatency), std::move(exited));
  announce(proxy::NodeDown{address_of(node.id)});
}

void SimulatedCluster::send_to_orchestrator(Node& node, raft::Duration latency, Event&& event) {
  node.last_from_node = std::max(node.last_from_node, now_ + latency);
  schedule(node.last_from_node, std::move(event));
}

void SimulatedCluster::announce(const proxy::Change& change) {
  const auto applied = network_.apply(change, now_);
  if (!applied) throw std::logic_error(applied.error());
}

raft::Duration SimulatedCluster::draw(LatencyRange range) {
  return raft::Duration(random_.between(static_cast<std::uint64_t>(range.low.count()),
                                        static_cast<std::uint64_t>(range.high.count())));
}

SimulatedCluster::Node* SimulatedCluster::running(NodeId id, std::uint32_t incarnation) {
  Node& node = node_at(id);
  return node.server && node.incarnation == incarnation ? &node : nullptr;
}

}  // namespace cluster
