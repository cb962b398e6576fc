// SPDX-License-Identifier: Apache-2.0
// A cluster of real processes: one squall-node for each node, and one squall-proxy that relays all
// messages between them. They end with this process, even if it is killed. Only the main thread may
// use a ProcessCluster.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "orchestrator/cluster/child_process.h"
#include "orchestrator/cluster/cluster.h"
#include "orchestrator/cluster/control_socket.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/cluster/node_kind.h"
#include "orchestrator/cluster/process_tree.h"
#include "orchestrator/cluster/socket_folder.h"
#include "orchestrator/evidence/cluster_log.h"
#include "orchestrator/scenario/scenario.h"
#include "orchestrator/supervisor/supervisor.h"
#include "proxy/edge/descriptor.h"

namespace cluster {

class ProcessCluster final : public Cluster {
 public:
  // `binaries` is the folder that holds squall-node and squall-proxy. If `steps_may_follow`, the
  // cluster is ready for disk faults that the scenario does not have yet.
  ProcessCluster(const scenario::Scenario& scenario, const evidence::RunFolder& folder,
                 const std::filesystem::path& binaries = beside_this_program(),
                 bool steps_may_follow = false);

  static std::filesystem::path beside_this_program();

  Time now() const override { return proxy::monotonic_now(); }
  Time wall() const override { return now() + wall_offset_; }
  void configure(NodeId id, const scenario::NodeSettings& settings) override {
    scenario_.cluster.node_settings[id] = settings;
  }
  void start(NodeId node, std::uint32_t incarnation, const node::SetClock& clock = {}) override;
  void kill(NodeId node) override;
  void end(NodeId node, node::ProcessEnd how) override;
  void order_disk(NodeId node, const node::DiskOrder& order) override;
  void publish(const node::AddressBook& addresses) override;
  void write_back() override;
  void send(NodeId node, const node::ToNode& message) override;
  void request(NodeId node, const node::ClientRequest& request) override;
  void command(const proxy::Command& command) override;
  Event next(Time deadline) override;
  Time happened() const override { return happened_; }
  void flush() override {}  // nodes write each line at once
  void shut_down() override;
  void count_links() override { send_to_proxy(proxy::AskTotals{}); }
  std::optional<LinkCounts> link_counts() const override { return link_counts_; }

  // The node's process; nullopt while it is down.
  std::optional<pid_t> pid_of(NodeId node) const {
    const std::optional<ChildProcess>& process = nodes_.at(node.value - 1).process;
    return process ? std::optional(process->pid()) : std::nullopt;
  }
  const Endpoints& endpoints() const { return endpoints_; }
  // The number of received messages that were invalid or came from an unknown peer.
  std::uint64_t malformed() const { return malformed_; }

 private:
  struct Node {
    NodeId id;
    std::uint32_t incarnation = 0;                 // of the last start
    std::uint32_t connected = 0;                   // the incarnation that sent the last Ready
    std::unique_ptr<supervisor::Supervisor> disk;  // if the scenario has faults of disks or clocks
    std::optional<ChildProcess> process;           // until its exit is handled
    std::optional<ProcessTree> tree;   // below the process, if it hosts a server or program
    Time stop_timeout{};               // of the kind of the last start
    std::optional<Time> kill_tree_at;  // while the tree has time to stop
    Time stop_asked_at{};
    std::optional<Time> killed_after;  // the time in which the tree did not stop
    bool has_own_clock = false;        // by its supervisor
    bool kill_asked = false;
    bool stop_asked = false;
    node::ProcessEnd ended = node::ProcessEnd::killed;  // a wipe takes effect at the next start
    std::optional<std::uint64_t> pausing;    // the id of a pause that has not taken effect yet
    std::set<std::string> paused_processes;  // by their keepers' names; they outlast a pause of all
  };

  // Waits for events until `deadline` and handles all that have come. May return early.
  void poll(Time deadline);
  void create_private_dirs(NodeId id);
  void pause(Node& node, std::uint64_t change, bool stopped);
  static void resume(Node& node);
  // The node's server or program gets SIGKILL unless it ends within this time.
  void limit_stop(Node& node, Time limit);
  void kill_overdue_trees();
  // Reports the pauses that have taken effect since the last call.
  void confirm_pauses();
  static void set_clock(Node& node, const node::SetClock& clock);
  void confirm(const Node& node, std::uint64_t change);
  // Each node has a supervisor for its disk or its clock, if the scenario needs one.
  void supervise(bool steps_may_follow);
  void read_disk_reports();
  // Carries out a power loss or a corruption, once the process has ended.
  void settle_disk(Node& node);
  // No disk waits any longer, so that the nodes can stop in order.
  void heal_disks();

  void read_messages();
  void on_message(const ControlSocket::Received& received);
  void on_node_message(Node& node, const ControlSocket::Received& received);
  void on_proxy_report(const ControlSocket::Received& received);
  void on_client_frame(const ControlSocket::Received& received);
  void on_node_exit(Node& node, const ProcessExit& exit, bool hung = false);
  void on_proxy_exit(const ProcessExit& exit);
  // The likely reason why a process ended without a message.
  std::string missing_reason(const ProcessExit& exit, std::string_view program) const;
  void stop_nodes();
  void stop_proxy();

  // Returns the id of the command.
  std::uint64_t send_to_proxy(proxy::Request request);
  // Handles events until the condition holds. Throws HarnessError with `failure` after kPatience.
  template <class Condition>
  void await(const char* failure, Condition condition);
  void add(Event event) { events_.emplace_back(now(), std::move(event)); }
  void reject(std::string_view peer, std::string_view detail, std::size_t bytes);
  Node& node_at(NodeId node) {
    return node == node::kClientHost ? nodes_.back() : nodes_[node.value - 1];
  }

  scenario::Scenario scenario_;
  const evidence::RunFolder folder_;
  const std::filesystem::path binaries_;
  const Time wall_offset_ = proxy::wall_offset();
  const Time began_ = now();
  Interrupts interrupts_;  // blocks signals before control_ starts threads
  SocketFolder sockets_;
  PlainPaths plain_paths_;
  Endpoints endpoints_;
  ControlSocket control_;
  proxy::TimerDescriptor timer_;
  evidence::ClusterLog log_;
  std::uint64_t malformed_ = 0;
  std::string failure_;                // of the environment, as a node reported it; empty: none
  std::uint64_t own_commands_ = 0;     // the number of commands that this object sent to the proxy
  std::uint64_t confirmed_ = 0;        // the id of the last of them that is in effect
  std::uint64_t client_requests_ = 0;  // that went through the proxy
  std::optional<LinkCounts> link_counts_;
  bool proxy_ready_ = false;
  bool proxy_stopping_ = false;
  std::deque<std::pair<Time, Event>> events_;  // for next(), with the times of their arrival
  Time happened_{};                            // the time of the last event that next() returned
  std::optional<ChildProcess> proxy_;
  std::vector<Node> nodes_;  // after proxy_, so that the nodes end first
  std::vector<pollfd> descriptors_;
  node::AddressBook addresses_;
};

}  // namespace cluster
