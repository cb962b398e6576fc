// SPDX-License-Identifier: Apache-2.0
// Carries the messages of a simulated cluster: it passes each through the network's fault rules,
// and schedules its arrival. It is the simulator's counterpart of squall-proxy's relay.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <tuple>

#include "orchestrator/cluster/simulated_network.h"
#include "orchestrator/cluster/simulated_node.h"
#include "orchestrator/cluster/simulated_queue.h"

namespace cluster {

class SimulatedTransport {
 public:
  SimulatedTransport(const scenario::Scenario& scenario, SimulatedNetwork& network,
                     SimulatedQueue& queue, std::deque<SimulatedNode>& nodes);

  // These move from their argument. `bytes` is the size of the encoded frame.
  void send_to_peer(node::Send& send, std::uint64_t bytes);
  void send_to_peer(node::PeerBytes& frame);
  // For clients whose traffic passes the network.
  void send_request(NodeId to, const node::ClientRequest& request);
  void send_reply(const proxy::Envelope& envelope, node::FromNode&& reply);

  void command(const proxy::Command& command);
  // Tells the network that a process started or ended.
  void announce(const proxy::Change& change);
  // Hands over the messages that the network has kept until now.
  void on_due();
  // Schedules the notices for senders that have asked to learn of a lost message.
  void tell_losses();

 private:
  template <class Message>
  void send_through_network(const proxy::Envelope& envelope, Message message);
  void hand_over(const proxy::Flight& flight, raft::Message&& message);
  void hand_over(const proxy::Flight& flight, node::PeerBytes&& message);
  void hand_to_peer(const proxy::Flight& flight, node::Input&& message);
  bool is_within_transfer(const proxy::Flight& flight, const node::Input& message);
  // A client's request reaches a node, or its answer the client.
  void hand_over(const proxy::Flight& flight, node::ToNode&& request);
  void hand_over(const proxy::Flight& flight, node::FromNode&& answer);
  // Schedules the network's reports, and a Due for the next message that the network keeps.
  void schedule_network();
  SimulatedNode& receiver_of(const proxy::Envelope& envelope) {
    if (envelope.dst == proxy::kClients) return nodes_.back();
    return nodes_[static_cast<std::size_t>(envelope.dst) - 1];
  }
  bool has_client_host() const { return nodes_.back().id == node::kClientHost; }

  SimulatedNetwork& network_;
  SimulatedQueue& queue_;
  std::deque<SimulatedNode>& nodes_;
  const LatencyRange link_latency_;
  std::optional<Time> network_due_;    // the time of the pending Due
  std::uint64_t client_requests_ = 0;  // that passed the network
  // The connections whose last segment was full: the sender and the receiver, with their ports.
  std::set<std::tuple<NodeId, std::uint16_t, NodeId, std::uint16_t>> transfers_;
};

}  // namespace cluster
