// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/replay.h"

#include <algorithm>
#include <utility>

#include "node/protocol/requests.h"

namespace replay {

void Replay::on_node(const evidence::NodeEvent& event) {
  if (offers(evidence::offer::kWire)) {
    wire_.on_node(event);
    unclear_replies_.on_node(event);
  }
  Node& node = nodes_.get(event.node, tree_);
  if (const auto* started = std::get_if<evidence::Started>(&event.detail);
      started && started->wiped) {
    node.log = NodeLog(tree_);
    node.hard_state = {};
  }
  node.log.on_node(event);
  node.configuration.on_node(event);
  node.hard_state.on_node(event);
  configuration_.on_node(event, node.configuration);
  course_.on_node(event, node.configuration);
  if (const auto* applied = std::get_if<evidence::Applied>(&event.detail)) {
    committed_.on_applied(event, *applied);
  }
  incidents_.on_node(event);
  if (event.role == raft::Role::leader) service_.on_leader(event.at);
  const auto* noticed = std::get_if<evidence::Noticed>(&event.detail);
  if (noticed && noticed->what == node::Notice::emptied_disk)
    disks_.on_emptied(event.node, event.at);
  catch_ups_.on_node(event);
  lateness_.on_node(event);
  now_ = std::max(now_, event.at);
}

void Replay::on_operation(const evidence::Operation& operation) {
  service_.on_operation(operation);
  requests_.on_operation(operation);
  disks_.on_operation(operation);
  if (offers(evidence::offer::kWire)) unclear_replies_.on_operation(operation);
  const bool may_be_first =
      operation.at < first_write_at_ && operation.phase == evidence::Operation::Phase::invoke;
  if (may_be_first && operation.client != "probe" &&
      !node::only_reads({operation.op, {}, operation.value, {}}))
    first_write_at_ = operation.at;
  now_ = std::max(now_, operation.at);
}

void Replay::on_fault(const evidence::FaultEvent& event) {
  if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail)) {
    offers_ = started->offers();
    if (!reports_entries()) remembered_ = std::min(remembered_, kRememberedAnswers);
    look_at_ = 2 * remembered_;
  }
  course_.on_fault(event);
  incidents_.on_fault(event);
  service_.on_fault(event);
  catch_ups_.on_fault(event);
  lateness_.on_fault(event);
  disks_.on_fault(event);
  wire_.on_fault(event);
  unclear_replies_.on_fault(event);
  end_.on_fault(event);
  if (std::holds_alternative<evidence::Finishing>(event.detail)) finishing_at_ = event.at;
  if (std::holds_alternative<evidence::TestEvent>(event.detail)) first_write_at_ = {};
  now_ = std::max(now_, event.at);
}

void Replay::on_network(const evidence::NetworkEvent& event) {
  lateness_.on_network(event);
  if (std::holds_alternative<evidence::NetworkTotal>(event.detail)) has_network_total_ = true;
  const auto* link = std::get_if<evidence::LinkTotal>(&event.detail);
  if (link == nullptr || link->outcomes.sent.messages == 0) return;
  constexpr raft::NodeId kClients{};
  const bool joins_two_nodes =
      link->src != kClients && link->dst != kClients && link->src != link->dst;
  has_peer_traffic_ = has_peer_traffic_ || joins_two_nodes;
}

std::optional<Horizon> Replay::next_horizon() {
  const std::uint64_t size = size_of_run();
  if (moments_.empty() || size - moments_.back().size >= remembered_ / 16) {
    const raft::Index index = std::max(requests_.newest_acknowledged(), raft::Index{1});
    moments_.push_back({{index, requests_.invocations()}, size});
  }
  if (size < look_at_) return std::nullopt;
  look_at_ = size + remembered_ / 2;
  std::optional<Horizon> latest;
  const std::uint64_t ended = requests_.ended_in_order();
  for (; moments_.front().size + remembered_ <= size; moments_.pop_front()) {
    const Horizon& horizon = moments_.front().horizon;
    // Nodes without logs apply nothing that the replay sees.
    const raft::Index applied = committed_.last_index();
    if (horizon.invocations > ended) break;
    if (applied > raft::Index{} && horizon.index > applied) break;
    latest = horizon;
  }
  return latest;
}

void Replay::forget(const Horizon& horizon) {
  committed_.forget_before(horizon.index);
  requests_.forget(horizon, reports_entries());
  std::vector<LogTree::Part> parts;
  for (const auto& [id, node] : nodes_)
    node.log.add_needed(horizon.index, parts);
  tree_.forget_all_but(std::move(parts));
}

}  // namespace replay
