// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/surroundings.h"

#include <algorithm>
#include <utility>

namespace replay {

Surroundings::Surroundings(const Course& course, raft::Duration harmless_delay)
    : changes_(course.changes()), network_(harmless_delay) {}

void Surroundings::pass(raft::Time now) {
  for (auto& [leader, server] : servers_) {
    if (!server.leads || !network_.runs(leader)) continue;
    raft::Time latest_reply = now;
    for (auto& [node, other] : servers_) {
      if (node == leader) continue;
      // A delayed message may arrive when a receiver that is paused or down now runs again.
      if (!network_.is_cut(leader, node) && other.voted_in <= server.term) {
        raft::Time& heard = other.heard[leader];
        heard = std::max(heard, network_.arrives_by(leader, node, now));
      }
      if (network_.passes(node, leader)) {
        latest_reply = std::max(latest_reply, network_.arrives_by(node, leader, now));
      }
    }
    if (may_be_answered(leader)) server.answered = latest_reply;
  }
}

void Surroundings::step() {
  const Change& change = *changes_[next_++];
  pass(change.at);
  std::visit([&](const auto& detail) { on(change, detail); }, change.detail);
}

void Surroundings::advance_to(raft::Time now) {
  while (next() && next()->at <= now)
    step();
  pass(now);
}

// A process that was paused or slow may now answer messages of that time, although its link from
// the leader has been cut since.
void Surroundings::on(const Change& change, const evidence::FaultEvent* fault) {
  network_.on_fault(*fault);
  if (const auto* started = std::get_if<evidence::NodeStarted>(&fault->detail)) {
    // The term may not have been durable.
    if (servers_.contains(started->node)) servers_[started->node].voted_in = {};
  }
  if (!std::holds_alternative<evidence::FaultEnded>(fault->detail)) return;
  for (auto& [leader, server] : servers_) {
    if (server.leads) server.answered = std::max(server.answered, change.at);
  }
}

void Surroundings::on(const Change& change, const Leads& now) {
  Server& server = servers_[now.node];
  // A paused leader may wake up, send heartbeats and step down before the pause's end is recorded.
  for (auto& [node, other] : servers_) {
    if (!server.leads || network_.runs(now.node) || node == now.node ||
        network_.is_cut(now.node, node))
      continue;
    raft::Time& heard = other.heard[now.node];
    heard = std::max(heard, network_.arrives_by(now.node, node, change.at));
  }
  server.leads = now.leads;
  server.led_until = now.leads ? kNever : change.at;
  reset_timer(server, change);
  if (!now.leads) return;
  server.term = now.term;
  server.answered = change.at;
}

void Surroundings::on(const Change& change, const Uses& now) {
  Server& server = servers_[now.node];
  server.uses = now;
  // Under the new configuration, other nodes may answer a leader.
  if (server.leads) server.answered = std::max(server.answered, change.at);
  if (now.campaigns) {
    if (server.campaigned_until != kNever) reset_timer(server, change);
    server.campaigned_until = kNever;
  } else if (server.campaigned_until == kNever) {
    server.campaigned_until = change.at;
  }
  configure({now.node, now.index, now.configuration}, change.at);
}

void Surroundings::on(const Change& change, const KnowsCommitted& now) {
  const Configured* known = committed();
  if (known && now.index <= known->index) return;
  configure({{}, now.index, now.configuration}, change.at);
}

void Surroundings::on(const Change& change, const Asks& now) {
  reset_timer(servers_[now.node], change);
}

void Surroundings::on(const Change& change, const Votes& now) {
  servers_[now.voter].voted_in = now.term;
  if (now.denied.empty() && !now.pre_vote) reset_timer(servers_[now.voter], change);
}

void Surroundings::reset_timer(Server& server, const Change& change) {
  server.timer_reset = change.at;
  server.where = change.where;
}

void Surroundings::configure(Configured configured, raft::Time now) {
  if (latest_.empty()) first_configuration_ = configured.configuration;
  const auto [latest, is_first] = latest_.try_emplace(configured.by);
  if (!is_first) replaced_.emplace_back(std::move(latest->second)).until = now;
  latest->second = std::move(configured);
}

std::vector<const Surroundings::Configured*> Surroundings::configurations_after(
    raft::Time since) const {
  std::vector<const Configured*> found;
  for (auto one = replaced_.rbegin(); one != replaced_.rend() && one->until > since; ++one)
    found.push_back(&*one);
  for (const auto& [by, one] : latest_)
    if (one.until > since) found.push_back(&one);
  return found;
}

const Surroundings::Configured* Surroundings::committed() const {
  const auto found = latest_.find(raft::NodeId{});
  return found == latest_.end() ? nullptr : &found->second;
}

raft::Time Surroundings::heard_until(raft::NodeId node, raft::NodeId except) const {
  raft::Time latest{};
  const auto server = servers_.find(node);
  if (server == servers_.end()) return latest;
  for (const auto& [leader, heard] : server->second.heard)
    if (leader != except) latest = std::max(latest, heard);
  return latest;
}

raft::Time Surroundings::answered_until(raft::NodeId leader) const {
  const auto server = servers_.find(leader);
  return server == servers_.end() ? raft::Time{} : server->second.answered;
}

// A slow node may answer at any time what it received long ago.
bool Surroundings::may_be_answered(raft::NodeId leader) const {
  std::vector<raft::NodeId> answering{leader};
  for (const raft::NodeId node : network_.nodes()) {
    const bool receives =
        network_.passes(leader, node) || network_.steady_since(node) == Connectivity::kNever;
    if (node != leader && receives && network_.passes(node, leader)) answering.push_back(node);
  }
  return evidence::is_quorum(servers_.at(leader).uses.configuration, answering);
}

bool Surroundings::has_quorum(raft::NodeId leader) const {
  std::vector<raft::NodeId> connected{leader};
  for (const raft::NodeId node : network_.nodes()) {
    if (node != leader && network_.passes(leader, node) && network_.passes(node, leader)) {
      connected.push_back(node);
    }
  }
  return network_.runs(leader) &&
         evidence::is_quorum(servers_.at(leader).uses.configuration, connected);
}

bool Surroundings::has_leader() const {
  return std::any_of(servers_.begin(), servers_.end(), [&](const auto& server) {
    return server.second.leads && has_quorum(server.first);
  });
}

}  // namespace replay
