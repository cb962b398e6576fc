// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/wire/milestones.h"

#include <algorithm>
#include <utility>

namespace replay::wire {

void Milestones::on_node(const evidence::NodeEvent& event, bool has_synced) {
  if (std::holds_alternative<evidence::Started>(event.detail))
    lives_[event.node].push_back({event.at});
  if (has_synced && lives_.contains(event.node)) {
    Life& life = lives_[event.node].back();
    life.sync_before = std::exchange(life.last_sync, event.at);
  }
  const auto* wire = std::get_if<evidence::OnWire>(&event.detail);
  if (wire != nullptr && wire->is_sent && wire->message.acknowledges() &&
      lives_.contains(event.node)) {
    std::uint64_t& highest = highest_acks_[event.node];
    const std::uint64_t index = wire->message.log_index.value_or(0);
    if (index > highest) lives_[event.node].back().last_ack = event.at;
    highest = std::max(highest, index);
  }
  if (wire == nullptr || wire->is_sent || wire->message.type != node::WireType::install_snapshot)
    return;
  const std::uint64_t index = wire->message.log_index.value_or(0);
  if (!snapshots_.empty() && snapshots_.back().node == event.node &&
      snapshots_.back().index == index)
    snapshots_.pop_back();
  snapshots_.push_back({event.node, wire->peer, index, event.at, event.where});
}

bool Milestones::has_acknowledged(raft::NodeId node, raft::Time after, raft::Time before) const {
  return lives_.contains(node) && std::ranges::any_of(lives_.at(node), [&](const Life& life) {
           return after < life.last_ack && life.last_ack <= before;
         });
}

raft::Time Milestones::durable_until(raft::NodeId node, raft::Time end) const {
  if (!lives_.contains(node)) return {};
  const std::vector<Life>& lives = lives_.at(node);
  const auto next = std::ranges::lower_bound(lives, end, {}, &Life::from);
  return next == lives.begin() ? raft::Time{} : (next - 1)->sync_before;
}

}  // namespace replay::wire
