// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/process_cluster.h"

#include <algorithm>
#include <bit>
#include <csignal>
#include <stdexcept>
#include <system_error>

#include <fmt/format.h>
#include <sys/resource.h>

#include "node/hosts/kill_order.h"
#include "node/hosts/server/packets/address_file.h"
#include "node/hosts/site.h"
#include "node/process/descendants.h"
#include "node/protocol/exit_codes.h"
#include "node/server/remote_clients.h"
#include "orchestrator/cluster/kernel_log.h"
#include "orchestrator/cluster/log_syncs.h"
#include "orchestrator/cluster/node_dirs.h"
#include "orchestrator/cluster/unread_connections.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "proxy/edge/diagnostics.h"
#include "proxy/wire/envelope.h"

namespace cluster {
namespace {

constexpr std::string_view kProxy = "proxy";  // its routing id
constexpr int kBurst = 1000;                  // messages that one poll() reads at most
// The longest wait for the proxy. A working proxy needs far less, even on a loaded machine.
constexpr Time kPatience = std::chrono::seconds(10);
// The kernel reports no event when a process stops. It stops within microseconds, unless a thread
// waits for the disk.
constexpr Time kPauseLook = std::chrono::microseconds(500);

std::string keeper_of(const scenario::NodeKind& kind, const std::string& process) {
  const auto& all = kind.server().spec.processes;
  const auto found = std::ranges::find(all, process, &node::ServerProcess::name);
  return node::keeper_name_of(static_cast<std::size_t>(found - all.begin()));
}

// The programs stay paused until their host kills them. That takes it milliseconds.
void give_kill_order(const ChildProcess& host, const ProcessTree& tree) {
  constexpr int kPatienceMs = 2000;
  tree.pause();
  for (const pid_t keeper : node::children_of(host.pid())) {
    // The host waits for its decoder.
    if (const auto stat = node::process_stat(keeper);
        stat && stat->name() == node::kKeeperOfDecoder)
      node::resume_all(node::descendants_of(keeper));
  }
  ::kill(host.pid(), node::kKillOrderSignal);
  ::kill(host.pid(), SIGCONT);
  proxy::is_readable(host.pidfd(), kPatienceMs);
}

}  // namespace

std::filesystem::path ProcessCluster::beside_this_program() {
  return std::filesystem::read_symlink("/proc/self/exe").parent_path();
}

ProcessCluster::ProcessCluster(const scenario::Scenario& scenario,
                               const evidence::RunFolder& folder,
                               const std::filesystem::path& binaries, bool steps_may_follow)
    : scenario_(with_client_host(scenario)),
      folder_{std::filesystem::absolute(folder.root)},
      binaries_(binaries),
      plain_paths_(sockets_.endpoint("").substr(std::string_view("ipc://").size())),
      endpoints_{sockets_.endpoint("network"), sockets_.endpoint("control")},
      control_(endpoints_.control),
      log_(folder_.cluster_log()) {
  proxy::diagnostics::info(fmt::format("listens on {:?}", endpoints_.control));
  folder_.make_nodes();
  for (NodeId id{1}; id.value <= scenario.cluster.nodes; ++id)
    nodes_.emplace_back().id = id;
  supervise(steps_may_follow);
  if (scenario.tests) nodes_.emplace_back().id = node::kClientHost;
  proxy_.emplace(proxy_command(binaries_, scenario_, endpoints_, folder_),
                 folder_.network_output());
  await("squall-proxy was not ready", [&] { return proxy_ready_; });
  if (scenario::has_remote_clients(scenario_) && !scenario.tests)  // or the client host does that
    send_to_proxy(proxy::Change{proxy::NodeUp{proxy::kClients, proxy::Incarnation{1}}});
}

void ProcessCluster::start(NodeId id, std::uint32_t incarnation, const node::SetClock& clock) {
  Node& node = node_at(id);
  if (node.process) {
    if (!node.kill_asked) throw std::logic_error(node::node_name(id) + " is up already");
    // The old processes must have ended before the new ones open their files.
    if (node.tree) node.tree->await_keepers();
    on_node_exit(node, node.process->wait());
  }
  if (std::exchange(node.ended, {}) == node::ProcessEnd::wiped) {
    std::filesystem::remove_all(folder_.node_state(id));
    if (node.disk) node.disk->wipe();
  }
  if (node.disk) node.disk->process_started();
  if (clock != node::SetClock{}) set_clock(node, clock);
  node.incarnation = incarnation;
  node.kill_asked = node.stop_asked = false;
  node.pausing.reset();
  node.paused_processes.clear();
  const auto settings = server_settings(scenario_, id, incarnation);
  const std::uint64_t up = send_to_proxy(proxy::Change{
      proxy::NodeUp{node::network_address(id), static_cast<proxy::Incarnation>(incarnation),
                    node::connection_id(settings)}});
  await("squall-proxy did not confirm a node", [&] { return confirmed_ >= up; });
  create_private_dirs(id);
  node.process.emplace(
      node_command(binaries_, scenario_.cluster, settings, endpoints_, folder_,
                   scenario_.log_network == scenario::Scenario::LogNetwork::pcap, &plain_paths_),
      folder_.node_output(id),
      [disk = node.disk.get()] { return disk == nullptr || disk->enter(); });
  const auto& kind = scenario::kind_of(scenario::settings_of(scenario_.cluster, id));
  if (kind.has_own_processes()) node.tree.emplace(node.process->pid());
  node.stop_timeout = kind.process().stop_timeout;
  node.killed_after.reset();
}

// They exist before the supervisor looks, so that no power loss undoes them.
void ProcessCluster::create_private_dirs(NodeId id) {
  node::PrivateDirs own = private_dirs_of(scenario_, id);
  const std::string sockets = endpoints_.network.substr(std::string_view("ipc://").size());
  own.visible.insert(own.visible.end(), {folder_.root, binaries_.parent_path(), sockets});
  evidence::or_harness_error([&] {
    own.create(node::home_of_private_dirs(id, folder_.node_state(id) / node::kWorkFolder));
  });
}

void ProcessCluster::kill(NodeId id) {
  Node& node = node_at(id);
  if (!node.process || node.kill_asked) return;
  proxy::NodeDown down{node::network_address(id)};
  const bool has_own_network =
      scenario::kind_of(scenario::settings_of(scenario_.cluster, id)).speaks.has_own_network;
  if (has_own_network) down.unread = unread_connections_of(node.process->pid(), addresses_);
  if (node.tree) {
    node.process->pause();  // the tree can be found only while its host exists
    node.tree->watch_keepers();
    // A host without a keeper has no connections, and may not be ready for the signal.
    if (has_own_network && id != node::kClientHost && node.ended != node::ProcessEnd::power_lost &&
        node.tree->next_keeper() >= 0)
      give_kill_order(*node.process, *node.tree);
    node.tree->kill();
  }
  node.process->kill();
  node.kill_asked = true;
  node.kill_tree_at.reset();
  send_to_proxy(proxy::Change{std::move(down)});
}

void ProcessCluster::end(NodeId id, node::ProcessEnd how) {
  Node& node = node_at(id);
  if (node.ended != node::ProcessEnd::wiped) node.ended = how;
  settle_disk(node);
  const bool is_ready = node.process && node.connected == node.incarnation;
  if (how != node::ProcessEnd::terminated || !is_ready) return kill(id);
  limit_stop(node, node.stop_timeout);
  node.stop_asked = true;
  node.pausing.reset();
  node.paused_processes.clear();
  if (node.disk) node.disk->process_stopping();
  node.process->terminate();
  resume(node);
}

void ProcessCluster::limit_stop(Node& node, Time limit) {
  if (!node.tree || node.kill_asked || node.killed_after) return;
  const Time asked_at = now();
  if (!node.kill_tree_at) node.stop_asked_at = asked_at;
  node.kill_tree_at = std::min(node.kill_tree_at.value_or(Time::max()), asked_at + limit);
}

// The host stays, so that it completes its log.
void ProcessCluster::kill_overdue_trees() {
  for (Node& node : nodes_) {
    if (!node.kill_tree_at || now() < *node.kill_tree_at) continue;
    node.killed_after = *std::exchange(node.kill_tree_at, {}) - node.stop_asked_at;
    node.process->terminate();  // a host that has not read its Stop would report a crash
    node.tree->kill();
  }
}

void ProcessCluster::resume(Node& node) {
  if (node.tree) node.tree->resume(node.paused_processes);
  node.process->resume();
}

void ProcessCluster::pause(Node& node, std::uint64_t change, bool stopped) {
  if (stopped) {
    node.process->pause();
    if (node.tree) node.tree->pause();
    node.pausing = change;
  } else {
    resume(node);  // a process continues at once
    node.pausing.reset();
    confirm(node, change);
  }
}

void ProcessCluster::confirm_pauses() {
  for (Node& node : nodes_) {
    if (!node.process || !node.pausing) continue;
    if (!node.process->is_paused() && !(node.disk && node.disk->holds_calls())) continue;
    if (node.tree && !node.tree->pause()) continue;
    if (node.disk) node.disk->notice_signals();
    confirm(node, *node.pausing);
    node.pausing.reset();
  }
}

void ProcessCluster::confirm(const Node& node, std::uint64_t change) {
  add(NodeMessage{node.id, node.incarnation, node::MachineChanged{change}});
}

void ProcessCluster::set_clock(Node& node, const node::SetClock& clock) {
  if (!node.has_own_clock)
    throw evidence::HarnessError(node::explain_lacks(supervisor::own_clock_lacks()));
  node.disk->set_clock(clock);
}

void ProcessCluster::send(NodeId id, const node::ToNode& message) {
  Node& node = node_at(id);
  if (!node.process) return;
  if (const auto* change = std::get_if<node::ChangeMachine>(&message)) {
    const auto* pause_or_end = std::get_if<node::Pause>(&change->fault);
    if (pause_or_end) return pause(node, change->id, pause_or_end->stopped);
    // The host keeps the true time, and its programs have that of the supervisor.
    if (const auto* clock = std::get_if<node::SetClock>(&change->fault); clock && node.tree) {
      set_clock(node, *clock);
      return confirm(node, change->id);
    }
  }
  if (const auto* set = std::get_if<node::SetProcess>(&message)) {
    const auto& kind = scenario::kind_of(scenario::settings_of(scenario_.cluster, id));
    const std::string keeper = keeper_of(kind, set->process);
    node.paused_processes.erase(keeper);
    if (set->state == node::ProcessState::paused) node.paused_processes.insert(keeper);
  }
  if (std::holds_alternative<node::Stop>(message)) node.stop_asked = true;
  control_.send(node::node_name(id), node::encode(message));
}

void ProcessCluster::request(NodeId id, const node::ClientRequest& request) {
  const proxy::Envelope envelope = node::request_envelope(id, ++client_requests_);
  control_.send(kProxy, proxy::encode(envelope, node::encode(node::ToNode(request))));
}

void ProcessCluster::command(const proxy::Command& command) {
  if (control_.send(kProxy, proxy::encode(command))) return;
  if (proxy_) {
    if (const auto exit = proxy_->try_wait()) on_proxy_exit(*exit);
  }
  throw evidence::HarnessError("squall-proxy accepts no commands");
}

Event ProcessCluster::next(Time deadline) {
  while (events_.empty()) {
    if (!failure_.empty()) throw evidence::HarnessError(failure_);
    poll(deadline);
    if (events_.empty() && now() >= deadline) break;
  }
  if (events_.empty() || events_.front().first > deadline) {
    happened_ = now();
    return DeadlineReached{};
  }
  happened_ = events_.front().first;
  Event event = std::move(events_.front().second);
  events_.pop_front();
  return event;
}

void ProcessCluster::poll(Time deadline) {
  const auto is_pausing = [](const Node& node) { return node.process && node.pausing; };
  if (std::any_of(nodes_.begin(), nodes_.end(), is_pausing)) {
    deadline = std::min(deadline, now() + kPauseLook);
  }
  for (const Node& node : nodes_)
    deadline = std::min(deadline, node.kill_tree_at.value_or(deadline));
  if (deadline == Time::max()) {
    timer_.disarm();
  } else {
    timer_.arm(deadline);
  }
  descriptors_.clear();
  const auto watch = [&](int fd) { descriptors_.push_back({fd, POLLIN, 0}); };
  watch(timer_.get());
  watch(interrupts_.fd());
  if (proxy_) watch(proxy_->pidfd());
  for (Node& node : nodes_) {
    // A killed node has exited when the last of its processes has.
    const int keeper = node.tree ? node.tree->next_keeper() : -1;
    if (node.process) watch(keeper >= 0 ? keeper : node.process->pidfd());
    if (node.disk) watch(node.disk->descriptor());
  }
  control_.wait(descriptors_);
  const auto ready = [&](int fd) {
    return std::any_of(descriptors_.begin(), descriptors_.end(),
                       [fd](const pollfd& one) { return one.fd == fd && one.revents != 0; });
  };

  confirm_pauses();
  read_messages();
  const auto has_news = [&](const Node& one) { return one.disk && ready(one.disk->descriptor()); };
  if (std::ranges::any_of(nodes_, has_news)) read_disk_reports();
  if (ready(interrupts_.fd())) {
    if (const auto signal = interrupts_.read()) add(Interrupted{*signal});
  }
  for (Node& node : nodes_) {
    if (!node.process || !ready(node.process->pidfd())) continue;
    if (const auto exit = node.process->try_wait()) on_node_exit(node, *exit);
  }
  if (proxy_ && ready(proxy_->pidfd())) {
    if (const auto exit = proxy_->try_wait()) on_proxy_exit(*exit);
  }
  kill_overdue_trees();
}

void ProcessCluster::read_messages() {
  for (int n = 0; n < kBurst; ++n) {
    const auto received = control_.receive();
    if (!received) return;
    on_message(*received);
  }
}

void ProcessCluster::on_message(const ControlSocket::Received& received) {
  if (received.malformed != nullptr) {
    return reject(received.peer, received.malformed, received.bytes);
  }
  if (received.peer == kProxy) {
    return received.text.starts_with('{') ? on_proxy_report(received) : on_client_frame(received);
  }
  const auto id = node::host_from_name(received.peer);
  if (!id || std::ranges::count(nodes_, *id, &Node::id) == 0) {
    return reject(received.peer, "unknown sender", received.bytes);
  }
  on_node_message(node_at(*id), received);
}

void ProcessCluster::on_node_message(Node& node, const ControlSocket::Received& received) {
  auto message = node::decode_from_node(received.text);
  if (!message) return reject(received.peer, message.error(), received.bytes);
  if (const auto* ready = std::get_if<node::Ready>(&*message)) {
    if (ready->node != node.id || ready->incarnation > node.incarnation ||
        ready->incarnation < node.connected) {
      return reject(received.peer, "ready as another node or incarnation", received.bytes);
    }
    proxy::diagnostics::info(fmt::format("{} is ready", received.peer));
    node.connected = ready->incarnation;
  }
  // Ready is the first message of each connection, and the messages of the previous incarnation
  // arrive before it. So this message is from the incarnation that sent the last Ready.
  if (node.connected == 0) return reject(received.peer, "not ready yet", received.bytes);
  add(NodeMessage{node.id, node.connected, std::move(*message)});
}

// An answer that passed the network.
void ProcessCluster::on_client_frame(const ControlSocket::Received& received) {
  const auto decoded = proxy::decode(received.text);
  if (const auto* error = std::get_if<proxy::DecodeError>(&decoded)) {
    return reject(received.peer, proxy::decode_error_name(*error), received.bytes);
  }
  const auto& [envelope, payload] = std::get<proxy::Frame>(decoded);
  auto message = node::decode_from_node(payload);
  if (!message) return reject(received.peer, message.error(), received.bytes);
  add(NodeMessage{NodeId{static_cast<std::uint64_t>(envelope.src)},
                  static_cast<std::uint32_t>(envelope.src_incarnation), std::move(*message)});
}

void ProcessCluster::on_proxy_report(const ControlSocket::Received& received) {
  auto decoded = proxy::decode_report(received.text);
  if (!decoded) return reject(received.peer, decoded.error(), received.bytes);
  proxy::Report& report = *decoded;
  if (std::holds_alternative<proxy::Ready>(report)) {
    proxy_ready_ = true;
    return;
  }
  std::uint64_t id = 0;
  if (const auto* refused = std::get_if<proxy::Refused>(&report)) {
    id = refused->id.value_or(0);
    if (id >= kFirstOwnCommand)
      throw evidence::HarnessError("squall-proxy refused: " + refused->reason);
  } else if (const auto* done = std::get_if<proxy::Done>(&report)) {
    id = done->id;
  } else if (const auto* totals = std::get_if<proxy::Totals>(&report)) {
    id = totals->id;
    link_counts_ = {now(), totals->sums.links};
  }
  if (id >= kFirstOwnCommand) {
    confirmed_ = id;
  } else {
    add(NetworkReport{std::move(report)});
  }
}

void ProcessCluster::on_node_exit(Node& node, const ProcessExit& exit, bool hung) {
  std::string last_line = node.process->last_output_line();
  proxy::diagnostics::info(fmt::format("{}, process {}, has ended: {}", node::node_name(node.id),
                                       node.process->pid(),
                                       evidence::how_ended(exit.exit_code, exit.signal)));
  node.process.reset();
  node.tree.reset();
  node.kill_tree_at.reset();
  const auto& kind = scenario::kind_of(scenario::settings_of(scenario_.cluster, node.id));
  const bool expected = (node.kill_asked && exit.signal == SIGKILL) ||
                        (node.ended == node::ProcessEnd::terminated && exit.signal == SIGTERM) ||
                        (node.stop_asked && exit.signal == 0 && exit.exit_code == node::kStopped);
  node::DiskExcuse excuse = node::DiskExcuse::none;
  if (node.disk && !expected && !hung) {
    excuse =
        excuse_for(kind, exit.exit_code, [&node](bool copes) { return node.disk->excuse(copes); });
  }
  // The program has a process of its own, so a signal that ends its host never accuses it.
  const bool is_crash_of_host = kind.has_own_processes() && exit.signal != 0;
  // next() throws this failure after it has returned NodeExited, so that the evidence has both.
  if (!expected && !hung && excuse == node::DiskExcuse::none &&
      (is_crash_of_host || node::ended_by_environment(exit.exit_code, exit.signal))) {
    if (last_line.empty()) last_line = missing_reason(exit, "squall-node");
    if (failure_.empty()) {
      failure_ = environment_failure(kind, {.node = node.id,
                                            .exit_code = exit.exit_code,
                                            .signal = exit.signal,
                                            .reason = last_line});
      if (node.connected == 0) failure_ += scenario::advice_on_relative_paths(kind);
    }
  }
  if (!node.kill_asked) {
    send_to_proxy(proxy::Change{proxy::NodeDown{node::network_address(node.id)}});
  }
  read_messages();  // so that its last messages come before NodeExited
  NodeExited exited{.node = node.id,
                    .incarnation = node.incarnation,
                    .expected = expected,
                    .exit_code = exit.exit_code,
                    .signal = exit.signal,
                    .reason = last_line,
                    .hung = hung,
                    .disk = excuse};
  if (is_crash_of_host && !expected && !hung &&
      !node::ended_by_environment(exit.exit_code, exit.signal)) {
    // A later `squall check` must not take it for the program's either.
    exited.reason =
        "squall's own host ended with " + evidence::how_ended(exit.exit_code, exit.signal);
    exited.exit_code = node::kCannotRun;
    exited.signal = 0;
  }
  if (use_own_exit(folder_.node_state(node.id), node.killed_after, node.stop_timeout, exited) &&
      node.disk)
    exited.disk = node.disk->excuse(/*copes=*/false);
  settle_disk(node);
  add(std::move(exited));
}

// A process on a full disk cannot write its error message, and one that was killed writes none.
std::string ProcessCluster::missing_reason(const ProcessExit& exit,
                                           std::string_view program) const {
  if (exit.signal != 0) {
    const std::string words = last_killing(program, began_);
    return words.empty() ? "somebody else than squall sent the signal"
                         : fmt::format("the kernel says: {}", words);
  }
  if (exit.exit_code == 0) return "it ended although nobody asked it to";
  std::error_code error;
  const auto space = std::filesystem::space(folder_.root, error);
  const bool full = !error && space.available < (std::uintmax_t{1} << 20);
  return fmt::format("{}: {}", folder_.root.string(),
                     full ? "no space left on device" : "the process wrote no reason");
}

void ProcessCluster::on_proxy_exit(const ProcessExit& exit) {
  const std::string last_line = proxy_->last_output_line();
  proxy_.reset();
  if (proxy_stopping_ && exit.exit_code == 0) return;
  throw evidence::HarnessError(
      fmt::format("squall-proxy ({}): {}", evidence::how_ended(exit.exit_code, exit.signal),
                  last_line.empty() ? missing_reason(exit, "squall-proxy") : last_line));
}

void ProcessCluster::shut_down() {
  heal_disks();
  stop_nodes();
  if (proxy_) stop_proxy();
}

void ProcessCluster::stop_nodes() {
  for (Node& node : nodes_) {
    if (!node.process) continue;
    node.paused_processes.clear();
    resume(node);
    if (node.connected == node.incarnation) {
      limit_stop(node, std::min(node.stop_timeout, kLastStopTimeout));
      send(node.id, node::Stop{});
    } else {
      kill(node.id);  // a process that is starting reads no messages yet
    }
  }
  const auto all_ended = [&] {
    return std::none_of(nodes_.begin(), nodes_.end(),
                        [](const Node& n) { return n.process.has_value(); });
  };
  const Time deadline = now() + kStopPatience;
  while (!all_ended() && now() < deadline)
    poll(deadline);
  for (Node& node : nodes_) {
    if (!node.process) continue;
    log_.write(now(), wall(), "did_not_stop", node::node_name(node.id), "killed", 0);
    node.process->kill();
    on_node_exit(node, node.process->wait(), /*hung=*/true);
  }
}

void ProcessCluster::stop_proxy() {
  proxy_stopping_ = true;
  send_to_proxy(proxy::Stop{});
  await("squall-proxy did not stop", [&] { return !proxy_; });
}

std::uint64_t ProcessCluster::send_to_proxy(proxy::Request request) {
  const std::uint64_t id = kFirstOwnCommand + own_commands_++;
  command({id, std::move(request)});
  return id;
}

template <class Condition>
void ProcessCluster::await(const char* failure, Condition condition) {
  const Time deadline = now() + kPatience;
  while (!condition()) {
    poll(deadline);
    if (!failure_.empty()) throw evidence::HarnessError(failure_);
    if (now() >= deadline && !condition()) {
      throw evidence::HarnessError(
          fmt::format("{} within {} s", failure, kPatience / std::chrono::seconds(1)));
    }
  }
}

void ProcessCluster::reject(std::string_view peer, std::string_view detail, std::size_t bytes) {
  // Logs the 1st, 2nd, 4th, 8th, ... error, so that a flood of errors does not fill the disk.
  if (std::has_single_bit(++malformed_)) {
    log_.write(now(), wall(), "malformed", peer, detail, bytes);
  }
}

void ProcessCluster::supervise(bool steps_may_follow) {
  scenario::DiskNeeds needs = scenario::disk_needs_of(scenario_);
  if (steps_may_follow && supervisor::supervisor_lacks().empty()) needs = {true, true};
  if (scenario::offers(scenario_, scenario::can::kWire) && supervisor::supervisor_lacks().empty())
    needs.changes = true;
  for (Node& node : nodes_) {
    node.has_own_clock = scenario::has_scheduled_kind(scenario_) &&
                         (scenario::may_get_wrong_clock(scenario_, node.id) ||
                          (steps_may_follow && supervisor::own_clock_lacks().empty()));
    if (node.has_own_clock && !supervisor::own_clock_lacks().empty())
      throw evidence::HarnessError(node::explain_lacks(supervisor::own_clock_lacks()));
  }
  if (!needs.changes && std::ranges::none_of(nodes_, &Node::has_own_clock)) return;
  if (!supervisor::supervisor_lacks().empty())
    throw evidence::HarnessError(supervisor::why_no_supervisor());
  // Each supervisor holds a descriptor for every file with unsynced changes.
  if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur =
        std::min(files.rlim_max, std::max<rlim_t>(files.rlim_cur, 1024 + 512 * nodes_.size()));
    ::setrlimit(RLIMIT_NOFILE, &files);
  }
  for (Node& node : nodes_) {
    if (!needs.changes && !node.has_own_clock) continue;
    const auto& kind = scenario::kind_of(scenario::settings_of(scenario_.cluster, node.id));
    std::filesystem::path folder = folder_.node_state(node.id);
    if (kind.speaks.has_own_files) folder /= node::kWorkFolder;
    node.disk = std::make_unique<supervisor::Supervisor>(
        supervisor::SupervisorSettings{.folder = folder,
                                       .seed = disk_seed(scenario_, node.id),
                                       .reports_calls = needs.reports,
                                       .sees_reads = needs.reads,
                                       .serves_disk = needs.changes,
                                       .serves_clock = node.has_own_clock,
                                       .host = binaries_ / "squall-node",
                                       .syncs = log_syncs_of(scenario_, folder_, node.id),
                                       .private_dirs = all_private_dirs(scenario_, node.id)});
  }
}

void ProcessCluster::publish(const node::AddressBook& addresses) {
  addresses_ = addresses;
  evidence::or_harness_error(
      [&] { node::AddressFile::write(folder_.node_log(NodeId{1}).parent_path(), addresses); });
}

void ProcessCluster::order_disk(NodeId id, const node::DiskOrder& order) {
  Node& node = node_at(id);
  if (!node.disk) throw evidence::HarnessError(supervisor::why_no_supervisor());
  node.disk->order(order);
}

void ProcessCluster::read_disk_reports() {
  for (Node& node : nodes_) {
    if (!node.disk) continue;
    for (node::DiskReport& report : node.disk->pop_reports())
      add(DiskNews{node.id, std::move(report)});
  }
}

void ProcessCluster::settle_disk(Node& node) {
  if (!node.disk || node.process) return;
  node.disk->process_ended();
  read_disk_reports();
}

void ProcessCluster::write_back() {
  for (Node& node : nodes_) {
    if (node.disk) node.disk->write_back();
  }
}

void ProcessCluster::heal_disks() {
  for (Node& node : nodes_) {
    if (!node.disk) continue;
    node.disk->order(node::HaltAt{});
    node.disk->process_stopping();
  }
}

}  // namespace cluster
