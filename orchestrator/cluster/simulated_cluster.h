// SPDX-License-Identifier: Apache-2.0
// A cluster in one process and in virtual time. It runs the Server, the log format and the network
// rules of the real processes, with latencies in place of sockets and disks. The seed of the
// scenario decides everything: the same scenario gives the same evidence, to the byte, whether
// messages travel as values or through the wire format.
//
// The cluster keeps a queue of events and handles them in the order of their times. Handling one
// schedules others: a node that sends a message schedules its arrival.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <utility>

#include "orchestrator/cluster/cluster.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/cluster/scheduled/fork_server.h"
#include "orchestrator/cluster/simulated_network.h"
#include "orchestrator/cluster/simulated_node.h"
#include "orchestrator/cluster/simulated_transport.h"
#include "orchestrator/evidence/cluster_log.h"
#include "orchestrator/evidence/memory_logs.h"
#include "orchestrator/scenario/scenario.h"

namespace cluster {

enum class Messages : std::uint8_t {
  values,
  encoded,  // each message is encoded and decoded on its way (serialize_round_trip.h)
};

class SimulatedCluster : public Cluster {
 public:
  SimulatedCluster(const scenario::Scenario& scenario, const evidence::RunFolder& folder,
                   Messages messages = Messages::values, evidence::MemoryLogs* memory = nullptr);

  Time now() const override { return queue_.now; }
  Time wall() const override { return wall_origin_ + queue_.now; }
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
  void command(const proxy::Command& command) override { transport_.command(command); }
  Event next(Time deadline) override;
  Time happened() const override { return happened_; }
  void reseed(std::uint64_t seed) override;
  bool is_in_virtual_time() const override { return true; }
  void flush() override;
  std::optional<LinkCounts> link_counts() const override {
    return {{now(), network_.sums().links}};
  }
  void shut_down() override;

  // ---- For those who look inside the nodes.
  SimulatedNode& node_at(NodeId node) {
    return node == node::kClientHost ? nodes_.back() : nodes_[node.value - 1];
  }
  // Runs the nodes and the network while the scenario stands still. The events wait for next().
  void run_unattended(Time until);
  // A process that squall does not schedule may have used the node's sockets.
  void expect_input(NodeId node);
  void before_each_step(std::function<void(NodeId)> hook) { before_step_ = std::move(hook); }

 private:
  using Node = SimulatedNode;

  // Handles the next event of the queue. Returns false if it is due after `deadline`.
  bool advance(Time deadline);
  void on_boot(const queued::Boot& boot);
  void on_wake(const queued::Wake& wake);
  void on_turn(const queued::Turn& turn);
  void on_control(queued::Control& control);
  void on_arrival(queued::Arrival& arrival);
  void on_event(Event& event);

  // Schedules the node's next turn if an event waits for one.
  void schedule_turn(Node& node);
  // Schedules the Wake that the server asked for. One Wake for each node is pending at a time,
  // unless a server asks for an earlier one.
  void schedule_wake(Node& node);
  void pause(Node& node, std::uint64_t change, bool stopped);
  void resume(Node& node);
  // The process reads the changes of its machine, which do not wait for a turn of its loop.
  void change_machine(Node& node);
  // Handles at most `burst` waiting events from one source.
  void handle_waiting(Node& node, Node::Source source, int burst);
  void handle_control_messages(Node& node, int burst);
  // Gives the server an input and performs its output.
  void step(Node& node, node::Input&& input);
  void perform(Node& node, node::Output& output);

  void send_reply(Node& node, node::FromNode&& reply);
  void send_to_orchestrator(Node& node, raft::Duration latency, Event&& event);

  // Starts the next sync of the disk, if writes wait.
  void begin_sync(Node& node);
  void on_sync_done(const queued::SyncDone& done);
  void on_disk_ready(const queued::DiskReady& ready);
  // Whether a fault delays the work that is due now. A DiskReady follows then.
  bool waits_for_disk(Node& node);
  // The faults of the disk have changed, so its delay begins anew.
  void review_disk_delay(Node& node);
  void report_disk(Node& node);
  // For a new process. It carries out a wipe.
  void open_disk(Node& node);
  // Carries out a power loss or a corruption, once the process has ended.
  void settle_disk(Node& node);
  // The process shall exit in order, so the disk is no longer slow for it.
  void hurry_disk(Node& node);
  // Lets the threads of a node with a supervisor notice a change.
  void nudge(Node& node);
  raft::Duration disk_latency(const DiskWork& work);

  void end_process(Node& node, Node::End how);
  // Runs a part of the node's work. An exception ends the process of this node alone, as it would
  // end squall-node; returns false then.
  template <class Part>
  bool run_in_process(Node& node, Part part) {
    try {
      part();
      return true;
    } catch (const std::exception& error) {
      end_by(node, error);
      return false;
    }
  }

  void end_by(Node& node, const std::exception& error);
  // The node, or null if this incarnation of it does not run.
  Node* running(NodeId node, std::uint32_t incarnation);

  scenario::Scenario scenario_;
  const Messages messages_;
  const bool has_scheduled_nodes_;
  const raft::Duration wall_origin_;  // the wall time at virtual time 0
  Interrupts interrupts_;
  unsigned events_since_signal_check_ = 0;
  std::uint64_t fork_seed_ = 0;  // see reseed()
  SimulatedQueue queue_;
  ForkServers fork_servers_;
  std::deque<Node> nodes_;
  const evidence::RunFolder folder_;
  evidence::MemoryLogs* memory_;  // if set, `folder_` is not used
  SimulatedNetwork network_;
  SimulatedTransport transport_;
  std::deque<std::pair<Time, Event>> events_;  // for next(), with the times of their arrival
  Time happened_{};                            // the time of the last event that next() returned
  evidence::ClusterLog log_;
  bool has_endless_step_ = false;
  std::string failure_;  // of the environment, as a node reported it; empty: none
  std::function<void(NodeId)> before_step_;
  node::AddressBook addresses_;
};

}  // namespace cluster
