// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/catch_ups.h"

#include <algorithm>
#include <chrono>
#include <variant>

namespace replay {

void CatchUps::on_fault(const evidence::FaultEvent& event) {
  if (const auto* run = std::get_if<evidence::RunStarted>(&event.detail)) {
    shows_snapshots_ = (run->offers() & (evidence::offer::kStore | evidence::offer::kWire)) != 0;
  } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
    Node& node = nodes_[killed->node];
    node.down_since = node.down_since.value_or(event.at);
    if (killed->how == node::ProcessEnd::wiped) node.position = 0;
  } else if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail)) {
    nodes_[exited->node].down_since = event.at;  // after SIGTERM it has run until now
  } else if (const auto* started = std::get_if<evidence::NodeStarted>(&event.detail)) {
    Node& node = nodes_[started->node];
    if (!node.down_since) return;
    // A leader announces a commit only with its next message, after it has answered the client.
    std::uint64_t goal = commit_index_;
    for (const auto& [id, other] : nodes_)
      if (other.term == leader_term_) goal = std::max(goal, other.position);
    node.latest = all_.size();
    all_.push_back({.node = started->node,
                    .down_since = node.down_since,
                    .incarnation = started->incarnation,
                    .since = event.at,
                    .position = node.position,
                    .goal = goal});
    node.down_since.reset();
    node.behind_since.reset();
  }
}

void CatchUps::on_node(const evidence::NodeEvent& event) {
  if (const auto* applied = std::get_if<evidence::Applied>(&event.detail)) {
    if (applied->entries.empty()) return;
    on_commit(applied->entries.back().entry.index.value, event.at);
    on_position(event, applied->entries.back().entry.index.value);
  } else if (const auto* restored = std::get_if<evidence::Restored>(&event.detail)) {
    on_position(event, restored->log_index.value);
  } else if (std::holds_alternative<evidence::SnapshotInstalled>(event.detail)) {
    nodes_[event.node].snapshot_at = event.at;
  } else if (const auto* wire = std::get_if<evidence::OnWire>(&event.detail)) {
    // Each group of a server has its own log.
    if (!wire->message.group.empty()) return;
    if (wire->is_sent) return on_message(event, wire->message);
    if (wire->message.type == node::WireType::install_snapshot)
      nodes_[event.node].snapshot_at = event.at;
  }
}

void CatchUps::on_message(const evidence::NodeEvent& event, const node::WireMessage& message) {
  if (message.replicates() && message.term > leader_term_) {
    // A new leader may replace whatever was not committed.
    leader_term_ = message.term;
    for (auto& [id, node] : nodes_) {
      if (node.term < leader_term_) node.position = std::min(node.position, commit_index_);
      CatchUp* const latest = node.latest ? &all_[*node.latest] : nullptr;
      if (latest != nullptr && !latest->done) latest->goal = std::min(latest->goal, commit_index_);
    }
  }
  if (message.term != 0 && message.term < leader_term_) return;
  if (message.is_append() && message.commit_index) {
    on_commit(*message.commit_index, event.at);
    on_position(event, *message.commit_index);
  } else if (message.acknowledges()) {
    nodes_[event.node].term = message.term;
    on_position(event, message.promised_index());
  }
}

void CatchUps::on_commit(std::uint64_t index, raft::Time at) {
  for (auto& [id, node] : nodes_) {
    if (node.position < index && !node.behind_since) node.behind_since = at;
    CatchUp* const latest = node.latest ? &all_[*node.latest] : nullptr;
    if (latest != nullptr && !latest->done && at <= latest->since)
      latest->goal = std::max(latest->goal, index);
  }
  commit_index_ = std::max(commit_index_, index);
}

void CatchUps::on_position(const evidence::NodeEvent& event, std::uint64_t position) {
  constexpr std::chrono::milliseconds kMinStall{500};
  Node& node = nodes_[event.node];
  CatchUp* open = node.latest ? &all_[*node.latest] : nullptr;
  const bool is_before_restart = open != nullptr && event.incarnation < open->incarnation;
  if (is_before_restart) open->position = std::max(open->position, position);
  if (open != nullptr && (is_before_restart || open->done || open->has_missed_nothing()))
    open = nullptr;
  if (position <= node.position) return;
  if (open == nullptr && node.behind_since && event.at - *node.behind_since >= kMinStall) {
    node.latest = all_.size();
    all_.push_back({.node = event.node,
                    .incarnation = event.incarnation,
                    .since = *node.behind_since,
                    .position = node.position,
                    .goal = commit_index_});
    open = &all_.back();
  }
  node.position = position;
  node.behind_since = position < commit_index_ ? std::optional(event.at) : std::nullopt;
  if (open == nullptr || position < open->goal) return;
  open->done = event.at;
  open->where = event.where;
  open->has_snapshot = node.snapshot_at >= open->since;
}

std::string_view CatchUps::means_of(const CatchUp& one) const {
  if (!has_positions()) return "unknown";
  if (one.has_missed_nothing()) return "nothing_missed";
  if (!one.done) return "unfinished";
  if (one.has_snapshot) return "snapshot";
  return shows_snapshots_ ? "log" : "unknown";
}

}  // namespace replay
