// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/course.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace replay {
namespace {

void include(ElectionSettings& all, const evidence::Started& node) {
  const evidence::Protocol features = node.protocol.value_or(evidence::Protocol{});
  all.shortest_timeout = std::min(all.shortest_timeout, node.election_timeout_min);
  all.longest_timeout = std::max(all.longest_timeout, node.election_timeout_max);
  all.heartbeat_interval = std::max(all.heartbeat_interval, node.heartbeat_interval);
  all.pre_vote = all.pre_vote && features.pre_vote;
  all.check_quorum = all.check_quorum && features.check_quorum;
  all.leader_stickiness = all.leader_stickiness && features.leader_stickiness;
}

}  // namespace

void Course::on_fault(const evidence::FaultEvent& event) {
  if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail))
    complete_ = started->offers_traces();
  const bool matters = std::holds_alternative<evidence::NodeStarted>(event.detail) ||
                       std::holds_alternative<evidence::NodeReady>(event.detail) ||
                       std::holds_alternative<evidence::NodeKilled>(event.detail) ||
                       std::holds_alternative<evidence::NodeExited>(event.detail) ||
                       std::holds_alternative<evidence::FaultStarted>(event.detail) ||
                       std::holds_alternative<evidence::FaultEnded>(event.detail);
  if (!matters) return;
  faults_.push_back(event);
  changes_.push_back({event.at, event.where, &faults_.back()});
}

void Course::on_node(const evidence::NodeEvent& event, const NodeConfiguration& configuration) {
  Server& server = servers_[event.node];
  const bool leads = event.role == raft::Role::leader;
  if (std::holds_alternative<evidence::Persisted>(event.detail)) return;
  if (server.leads != leads) add(event, Leads{event.node, event.term, leads});
  server.leads = leads;
  if (!complete_) note_candidacy(event, server);
  if (const auto* started = std::get_if<evidence::Started>(&event.detail)) {
    include(settings_, *started);
    note_timeouts(event.node, *started);
    server.commit = {};
  } else if (const auto* recovered = std::get_if<evidence::Recovered>(&event.detail)) {
    server.commit = recovered->snapshot.index;
  } else if (const auto* advanced = std::get_if<evidence::CommitAdvanced>(&event.detail)) {
    server.commit = advanced->commit_index;
  } else if (const auto* installed = std::get_if<evidence::SnapshotInstalled>(&event.detail)) {
    server.commit = installed->last.index;
  } else if (std::holds_alternative<evidence::TimedOut>(event.detail) && complete_) {
    return add(event, Asks{event.node});
  } else if (const auto* granted = std::get_if<evidence::VoteGranted>(&event.detail)) {
    if (granted->candidate == event.node) return;
    return add(event, Votes{event.node, granted->candidate, granted->pre_vote, {}, event.term});
  } else if (const auto* denied = std::get_if<evidence::VoteDenied>(&event.detail)) {
    return add(event,
               Votes{event.node, denied->candidate, denied->pre_vote, denied->reason, event.term});
  } else if (!std::holds_alternative<evidence::ConfigChanged>(event.detail)) {
    return;
  }
  on_configuration(event, configuration, server);
}

// The two nodes with equal timeouts may be the only voters that are up.
void Course::note_timeouts(raft::NodeId node, const evidence::Started& started) {
  const raft::Duration from = started.election_timeout_min;
  const raft::Duration to = started.election_timeout_max;
  if (!timeouts_.emplace(node, from, to).second) return;
  for (const auto& [other, other_from, other_to] : timeouts_) {
    if (other == node) continue;
    settings_.least_spread_of_two = std::min(settings_.least_spread_of_two,
                                             std::max(to, other_to) - std::min(from, other_from));
  }
}

// Without its timeouts, a node shows by its role or by its own vote that it asks for votes.
void Course::note_candidacy(const evidence::NodeEvent& event, Server& server) {
  const auto* granted = std::get_if<evidence::VoteGranted>(&event.detail);
  const bool changed = std::holds_alternative<evidence::RoleChanged>(event.detail);
  const bool is_candidate = (changed && event.role == raft::Role::candidate) ||
                            (granted && !granted->pre_vote && granted->candidate == event.node);
  const bool is_new = is_candidate && std::exchange(server.stood_in, event.term) != event.term;
  if (is_new || (changed && event.role == raft::Role::pre_candidate)) add(event, Asks{event.node});
}

void Course::on_configuration(const evidence::NodeEvent& event,
                              const NodeConfiguration& configuration, Server& server) {
  const Placed* latest = configuration.in_log().latest();
  if (latest == nullptr) return;
  const bool campaigns = may_campaign(latest, event.node, server.commit);
  const Uses& known = server.uses;
  if (known.node == raft::NodeId{} || known.index != latest->index ||
      known.campaigns != campaigns || known.configuration != latest->configuration) {
    server.uses = {event.node, latest->index, latest->configuration, campaigns};
    add(event, server.uses);
  }
  const Placed* committed = configuration.in_log().in_force_at(server.commit);
  if (committed == nullptr) return;
  if (server.knows_committed && committed->index <= server.committed) return;
  server.knows_committed = true;
  server.committed = committed->index;
  add(event, KnowsCommitted{committed->index, committed->configuration});
}

std::vector<const Change*> Course::changes() const {
  std::vector<const Change*> changes;
  changes.reserve(changes_.size());
  for (const Change& change : changes_)
    changes.push_back(&change);
  std::sort(changes.begin(), changes.end(), [](const Change* a, const Change* b) {
    return std::tuple(a->at, a->where.file, a->where.line) <
           std::tuple(b->at, b->where.file, b->where.line);
  });
  return changes;
}

}  // namespace replay
