// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/simulated_cluster.h"

#include <algorithm>
#include <csignal>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "node/hosts/program/step_watchdog.h"
#include "node/hosts/server/packets/address_file.h"
#include "node/protocol/exit_codes.h"
#include "node/protocol/message_codec.h"
#include "node/server/server.h"
#include "orchestrator/cluster/node_dirs.h"
#include "orchestrator/cluster/node_kind.h"
#include "orchestrator/cluster/scheduled/scheduled_node.h"
#include "orchestrator/cluster/serialize_round_trip.h"
#include "orchestrator/cluster/unread_connections.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/start_date.h"

namespace cluster {
namespace {

using std::chrono::microseconds;

// As measured with real processes on one machine.
constexpr LatencyRange kBootLatency{microseconds(2000), microseconds(4000)};  // fork to Ready
constexpr LatencyRange kExitLatency{microseconds(200), microseconds(400)};  // kill -9 to NodeExited

// Checking for a signal costs more than handling an event, unless that runs threads.
constexpr unsigned kEventsPerSignalCheck = 1 << 10;

template <class... Handlers>
struct Overloaded : Handlers... {
  using Handlers::operator()...;
};
template <class... Handlers>
Overloaded(Handlers...) -> Overloaded<Handlers...>;

// As measured with real processes on one machine: fdatasync, and a rename with its fsync.
constexpr LatencyRange kSyncLatency{raft::Duration(150), raft::Duration(300)};
constexpr LatencyRange kDirectoryLatency{raft::Duration(200), raft::Duration(500)};
constexpr std::uint64_t kDiskBytesPerMicrosecond = 500;

}  // namespace

SimulatedCluster::SimulatedCluster(const scenario::Scenario& scenario,
                                   const evidence::RunFolder& folder, Messages messages,
                                   evidence::MemoryLogs* memory)
    : scenario_(with_client_host(scenario)),
      messages_(messages),
      has_scheduled_nodes_(scenario::has_scheduled_kind(scenario)),
      wall_origin_(scenario::wall_origin_of(scenario)),
      queue_(scenario.seed),
      folder_(folder),
      memory_(memory),
      network_(scenario, folder.network_log(), wall_origin_,
               memory != nullptr ? &memory->network : nullptr),
      transport_(scenario, network_, queue_, nodes_),
      log_(folder.cluster_log()) {
  if (memory_ == nullptr) folder.make_nodes();
  std::vector<NodeId> hosts;
  for (NodeId id{1}; id.value <= scenario.cluster.nodes; ++id)
    hosts.push_back(id);
  if (scenario.tests) hosts.push_back(node::kClientHost);
  for (const NodeId id : hosts) {
    Node& node =
        nodes_.emplace_back(node::owner_of(server_settings(scenario, id, 1)),
                            node::Disk(disk_seed(scenario, id), scenario.log_disk), wall_origin_);
    if (memory_ == nullptr) node.log.emplace(folder.node_log(id));
    if (has_scheduled_nodes_) node.supervisor = serial_supervisor_for(scenario_, folder, id);
  }
  if (scenario::has_remote_clients(scenario) && !scenario.tests)  // or the client host does that
    transport_.announce(proxy::NodeUp{proxy::kClients, proxy::Incarnation{1}});
}

void SimulatedCluster::start(NodeId id, std::uint32_t incarnation, const node::SetClock& clock) {
  Node& node = node_at(id);
  if (node.up) throw std::logic_error(node::node_name(id) + " is up already");
  open_disk(node);
  node.up = true;
  node.incarnation = incarnation;
  node.remote_clients.emplace(id, incarnation);
  node.stop_asked = node.is_ready = false;
  if (clock != node::SetClock{}) node.machine.apply(clock, queue_.now);
  transport_.announce(
      proxy::NodeUp{node::network_address(id), static_cast<proxy::Incarnation>(incarnation)});
  queue_.schedule(queue_.after(kBootLatency), queued::Boot{id, incarnation});
}

void SimulatedCluster::kill(NodeId id) {
  Node& node = node_at(id);
  if (!node.up) return;
  if (!run_in_process(node, [&] { node.disk.crash(queue_.random); })) return;
  auto* scheduled = dynamic_cast<ScheduledNode*>(node.server.get());
  if (scheduled != nullptr && id != node::kClientHost &&
      scenario::kind_of(scenario::settings_of(scenario_.cluster, id)).speaks.has_own_network)
    perform(node, scheduled->kill(node.clock(queue_.now)));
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
  if (how != node::ProcessEnd::terminated || !node.server || !node.is_ready) return kill(id);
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
  send_to_orchestrator(node, queue_.draw(kControlLatency),
                       NodeMessage{node.id, node.incarnation, node::MachineChanged{change}});
}

void SimulatedCluster::resume(Node& node) {
  if (!std::exchange(node.paused, false)) return;
  if (std::exchange(node.boot_delayed, false))
    queue_.schedule(queue_.now, queued::Boot{node.id, node.incarnation});
  change_machine(node);
  begin_sync(node);
  schedule_turn(node);
}

void SimulatedCluster::send(NodeId id, const node::ToNode& message) {
  Node& node = node_at(id);
  if (const auto* change = std::get_if<node::ChangeMachine>(&message)) {
    const auto* pause_or_end = std::get_if<node::Pause>(&change->fault);
    if (pause_or_end) return pause(node, change->id, pause_or_end->stopped);
    if (node.up && !node.server) {  // it has not booted yet
      node.inbox.changes.push_back(*change);
      return change_machine(node);
    }
  }
  if (!node.server) return;
  if (std::holds_alternative<node::Stop>(message)) node.stop_asked = true;
  node.last_to_node = std::max(node.last_to_node, queue_.after(kControlLatency));
  queue_.schedule(
      node.last_to_node,
      queued::Control{id, node.incarnation,
                      messages_ == Messages::values ? message : serialize_round_trip(message)});
}

void SimulatedCluster::request(NodeId id, const node::ClientRequest& request) {
  transport_.send_request(id, request);
}

Event SimulatedCluster::next(Time deadline) {
  while (events_.empty()) {
    if (!failure_.empty() && has_endless_step_) throw node::EndlessStep(failure_);
    if (!failure_.empty()) throw evidence::HarnessError(failure_);
    if (advance(deadline)) continue;
    happened_ = queue_.now = std::max(queue_.now, deadline);
    return DeadlineReached{};
  }
  happened_ = events_.front().first;
  Event event = std::move(events_.front().second);
  events_.pop_front();
  return event;
}

bool SimulatedCluster::advance(Time deadline) {
  if (++events_since_signal_check_ % kEventsPerSignalCheck == 0 ||
      (has_scheduled_nodes_ && Interrupts::has_come())) {
    if (const auto signal = interrupts_.read())
      events_.emplace_back(queue_.now, Interrupted{*signal});
  }
  if (network_.has_notices()) transport_.tell_losses();
  const std::optional<Time> due = queue_.events.next_due();
  if (!due && deadline == Time::max())
    throw std::logic_error("the simulation has no more events and no deadline");
  if (!due || *due > deadline) return false;
  queue_.now = *due;
  std::optional<queued::Any> event = queue_.events.pop(queue_.now);
  std::visit(Overloaded{[this](queued::Boot& boot) { on_boot(boot); },
                        [this](queued::Wake& wake) { on_wake(wake); },
                        [this](queued::Turn& turn) { on_turn(turn); },
                        [this](queued::SyncDone& done) { on_sync_done(done); },
                        [this](queued::DiskReady& ready) { on_disk_ready(ready); },
                        [this](queued::Control& control) { on_control(control); },
                        [this](queued::Due&) { transport_.on_due(); },
                        [this](queued::Arrival& arrival) { on_arrival(arrival); },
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
    if (node.server && node.is_ready) {
      send(node.id, node::Stop{});
    } else {
      kill(node.id);
    }
  }
  const auto is_up = [](const Node& node) { return node.up; };
  const Time patience = queue_.now + kStopPatience;
  while (std::any_of(nodes_.begin(), nodes_.end(), is_up) && advance(patience)) {
  }
  for (Node& node : nodes_) {
    if (!node.up) continue;
    queue_.now = patience;
    if (memory_ == nullptr)
      log_.write(queue_.now, wall(), "did_not_stop", node::node_name(node.id), "killed", 0);
    if (run_in_process(node, [&] { node.disk.crash(queue_.random); }))
      end_process(node, {.signal = SIGKILL, .hung = true});
  }
  // Events on their way to the orchestrator still arrive. The rest of the queue has no effect any
  // more.
  while (const auto due = queue_.events.next_due()) {
    auto left = queue_.events.pop(*due);
    if (auto* event = std::get_if<Event>(&*left)) {
      queue_.now = std::max(queue_.now, *due);
      on_event(*event);
    }
  }
  network_.shut_down(queue_.now);
  if (memory_ != nullptr) return;
  flush();
  for (Node& node : nodes_) {
    if (!node.supervisor) node.disk.copy_to(folder_.node_state(node.id));
  }
}

void SimulatedCluster::run_unattended(Time until) {
  while (advance(until)) {
  }
  queue_.now = std::max(queue_.now, until);
}

void SimulatedCluster::expect_input(NodeId id) {
  Node& node = node_at(id);
  if (auto* scheduled = dynamic_cast<ScheduledNode*>(node.server.get())) scheduled->expect_input();
  nudge(node);
}

void SimulatedCluster::reseed(std::uint64_t seed) {
  queue_.random = raft::Random(seed);
  network_.reseed(seed);
  fork_seed_ = seed;
  for (Node& node : nodes_) {
    node.disk_model().reseed(raft::mix(seed) ^ node.id.value);
    if (node.supervisor) node.supervisor->reseed(queue_.random.next());
    // Other kinds take a seed only when they start.
    if (auto* own = dynamic_cast<node::Server*>(node.server.get()))
      own->reseed(queue_.random.next());
  }
}

void SimulatedCluster::flush() {
  if (memory_ != nullptr) return;
  network_.flush();
  for (Node& node : nodes_)
    node.log->flush();
}

void SimulatedCluster::on_boot(const queued::Boot& boot) {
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
      node.server = std::make_unique<ScheduledNode>(*node.supervisor, fork_servers_, scenario_,
                                                    settings, folder_);
      output = &node.server->start(node.clock(queue_.now));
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
    output = &node.server->start(node.clock(queue_.now));
  });
  if (output != nullptr) perform(node, *output);
}

void SimulatedCluster::on_wake(const queued::Wake& wake) {
  Node* node = running(wake.node, wake.incarnation);
  // Another Wake has replaced this one.
  if (!node || node->wake_scheduled != queue_.now) return;
  node->wake_scheduled.reset();
  if (!node->has(Node::Source::timer, queue_.now)) return schedule_wake(*node);
  if (node->is_free()) return step(*node, node::Wake{});
  schedule_turn(*node);
}

void SimulatedCluster::on_turn(const queued::Turn& turn) {
  Node* node = running(turn.node, turn.incarnation);
  if (!node || !node->turn_since || queue_.now < node->turn_ends()) return;
  node->turn_since.reset();
  if (node->paused) return;
  if (node->machine.per_event() > raft::Duration::zero()) {
    handle_waiting(*node, node->source, 1);
  } else {
    for (const Node::Source source : Node::kSources) {
      if (node->server && node->has(source, queue_.now))
        handle_waiting(*node, source, node::kBurst);
    }
  }
  if (node->server) schedule_turn(*node);
}

void SimulatedCluster::on_control(queued::Control& control) {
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
  events_.emplace_back(queue_.now, std::move(event));
}

void SimulatedCluster::on_arrival(queued::Arrival& arrival) {
  Node* node = running(arrival.node, arrival.incarnation);
  if (!node) return;
  if (node->is_free()) return step(*node, std::move(arrival.message));
  node->inbox.network.push_back(std::move(arrival.message));
  schedule_turn(*node);
}

void SimulatedCluster::schedule_turn(Node& node) {
  if (node.begin_turn(queue_.now))
    queue_.schedule(node.turn_ends(), queued::Turn{node.id, node.incarnation});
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
    node.machine.apply(change.fault, queue_.now);
    node.wake_scheduled.reset();  // its time was computed from the old clock
    nudge(node);
    schedule_wake(node);
    if (node.turn_since) {
      queue_.schedule(std::max(node.turn_ends(), queue_.now),
                      queued::Turn{node.id, node.incarnation});
    }
    send_to_orchestrator(node, queue_.draw(kControlLatency),
                         NodeMessage{node.id, node.incarnation, node::MachineChanged{change.id}});
  }
}

// Inputs and messages travel by reference: a move at each call on their way is a measurable cost.
void SimulatedCluster::step(Node& node, node::Input&& input) {
  if (before_step_) before_step_(node.id);
  node::Output* output = nullptr;
  const std::uint32_t logged = memory_ != nullptr ? memory_->of(node.id).events.lines() : 0;
  if (run_in_process(
          node, [&] { output = &node.server->step(node.clock(queue_.now), std::move(input)); })) {
    perform(node, *output);
  } else if (memory_ != nullptr) {
    memory_->of(node.id).events.cut_to(
        logged);  // a process that crashes within a step logs nothing
  }
}

void SimulatedCluster::end_by(Node& node, const std::exception& error) {
  node.disk.abandon();
  if (dynamic_cast<const node::EndlessStep*>(&error) != nullptr) has_endless_step_ = true;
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
    transport_.send_to_peer(send, bytes);
  }
  for (node::PeerBytes& frame : output.frames)
    transport_.send_to_peer(frame);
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
    return transport_.send_reply(*envelope, std::move(reply));
  }
  send_to_orchestrator(node, queue_.draw(kControlLatency),
                       NodeMessage{node.id, node.incarnation, std::move(reply)});
}

void SimulatedCluster::schedule_wake(Node& node) {
  if (!node.wake_at) return;
  const Time at = std::max(node.machine.when(*node.wake_at), queue_.now);
  if (node.wake_scheduled && *node.wake_scheduled <= at) return;
  node.wake_scheduled = at;
  queue_.schedule(at, queued::Wake{node.id, node.incarnation});
}

void SimulatedCluster::end_process(Node& node, Node::End how) {
  proxy::NodeDown down{node::network_address(node.id)};
  const auto* scheduled = dynamic_cast<const ScheduledNode*>(node.server.get());
  if (scheduled != nullptr && how.signal == SIGKILL &&
      scenario::kind_of(scenario::settings_of(scenario_.cluster, node.id)).speaks.has_own_network)
    down.unread = unread_connections_of(scheduled->sandbox().first_process(), addresses_);
  NodeExited exited =
      node.end(std::move(how), scenario::kind_of(scenario::settings_of(scenario_.cluster, node.id)),
               folder_);
  settle_disk(node);
  send_to_orchestrator(node, queue_.draw(kExitLatency), std::move(exited));
  transport_.announce(std::move(down));
}

void SimulatedCluster::send_to_orchestrator(Node& node, raft::Duration latency, Event&& event) {
  if (const auto* said = std::get_if<NodeMessage>(&event))
    node.is_ready = node.is_ready || std::holds_alternative<node::Ready>(said->message);
  node.last_from_node = std::max(node.last_from_node, queue_.now + latency);
  queue_.schedule(node.last_from_node, std::move(event));
}

SimulatedCluster::Node* SimulatedCluster::running(NodeId id, std::uint32_t incarnation) {
  Node& node = node_at(id);
  return node.server && node.incarnation == incarnation ? &node : nullptr;
}

void SimulatedCluster::publish(const node::AddressBook& addresses) {
  addresses_ = addresses;
  evidence::or_harness_error(
      [&] { node::AddressFile::write(folder_.node_log(NodeId{1}).parent_path(), addresses); });
}

void SimulatedCluster::order_disk(NodeId id, const node::DiskOrder& order) {
  Node& node = node_at(id);
  if (node.supervisor) {
    node.supervisor->order(order);
    return nudge(node);
  }
  node.disk.order(order, queue_.random);
  review_disk_delay(node);
}

void SimulatedCluster::write_back() {
  for (Node& node : nodes_) {
    if (node.supervisor) node.supervisor->write_back();
  }
}

void SimulatedCluster::open_disk(Node& node) {
  if (std::exchange(node.ended, {}) == node::ProcessEnd::wiped) {
    node.disk.wipe();
    if (memory_ == nullptr) remove_real_files(folder_.node_state(node.id));
    if (node.supervisor) node.supervisor->wipe();
  }
  node.disk_model().process_started();
}

void SimulatedCluster::settle_disk(Node& node) {
  node.supervisor ? node.supervisor->process_ended() : node.disk.process_ended();
  report_disk(node);
}

void SimulatedCluster::hurry_disk(Node& node) {
  node.supervisor ? node.supervisor->process_stopping() : node.disk.model().process_stopping();
}

void SimulatedCluster::nudge(Node& node) {
  if (!node.supervisor || !node.server) return;
  node.wake_at = node.clock(queue_.now).mono;
  schedule_wake(node);
}

// A paused process starts no sync; a sync that has begun completes.
void SimulatedCluster::begin_sync(Node& node) {
  if (node.paused || !node.disk.begin()) return;
  queue_.schedule(queue_.now + disk_latency(node.disk.work()),
                  queued::SyncDone{node.id, node.incarnation});
}

void SimulatedCluster::on_sync_done(const queued::SyncDone& done) {
  Node* node = running(done.node, done.incarnation);
  if (node == nullptr || waits_for_disk(*node)) return;
  std::optional<raft::WriteId> up_to;
  if (!run_in_process(*node, [&] { up_to = node->disk.complete(); })) return;
  report_disk(*node);
  if (!up_to) {
    node->disk_ready_at = Time::max();
    return;
  }
  begin_sync(*node);
  if (node->is_free()) return step(*node, node::Written{*up_to});
  node->inbox.written = up_to;
  schedule_turn(*node);
}

bool SimulatedCluster::waits_for_disk(Node& node) {
  if (std::exchange(node.disk_ready_at, std::nullopt)) return false;  // it has waited
  const raft::Duration delay = node.disk.delay();
  if (delay == raft::Duration::zero()) return false;
  report_disk(node);
  node.disk_ready_at = delay == node::kHangs ? Time::max() : queue_.now + delay;
  if (delay != node::kHangs) queue_.schedule(*node.disk_ready_at, queued::DiskReady{node.id});
  return true;
}

void SimulatedCluster::on_disk_ready(const queued::DiskReady& ready) {
  Node& node = node_at(ready.node);
  if (node.disk_ready_at != queue_.now) return;  // the fault has changed, or the process has ended
  if (node.server) return on_sync_done({node.id, node.incarnation});
  if (node.paused) node.disk_ready_at.reset();
  on_boot({node.id, node.incarnation});
}

void SimulatedCluster::review_disk_delay(Node& node) {
  if (!std::exchange(node.disk_ready_at, std::nullopt)) return;
  if (node.server) return queue_.schedule(queue_.now, queued::SyncDone{node.id, node.incarnation});
  queue_.schedule(queue_.now, queued::Boot{node.id, node.incarnation});
}

void SimulatedCluster::report_disk(Node& node) {
  if (!node.disk_model().has_reports()) return;
  for (node::DiskReport& report : node.disk_model().pop_reports())
    events_.emplace_back(queue_.now, DiskNews{node.id, std::move(report)});
}

raft::Duration SimulatedCluster::disk_latency(const DiskWork& work) {
  raft::Duration latency{static_cast<std::int64_t>(work.bytes / kDiskBytesPerMicrosecond)};
  for (unsigned i = 0; i < work.file_syncs; ++i)
    latency += queue_.draw(kSyncLatency);
  for (unsigned i = 0; i < work.directory_syncs; ++i)
    latency += queue_.draw(kDirectoryLatency);
  return latency;
}

}  // namespace cluster
