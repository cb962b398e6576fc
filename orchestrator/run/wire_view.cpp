// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/wire_view.h"

#include <algorithm>

namespace run {

using node::WireType;

void WireView::Server::enter(raft::Term newer) {
  if (newer <= term) return;
  term = newer;
  role = raft::Role::follower;
  leader = voted_for = {};
  matched = promised_index = offered_index = {};
}

void WireView::Server::on_sent(raft::NodeId self, const node::WireMessage& type,
                               const node::WireSeen& seen) {
  // A pre-vote names a term that nobody has entered.
  if (type.type == WireType::pre_vote_reply) return;
  if (type.type != WireType::pre_vote) enter(seen.term);
  if (seen.term < term) return;
  const bool has_won = role == raft::Role::leader && seen.term == term;
  if ((type.type == WireType::pre_vote || type.type == WireType::request_vote) && !has_won) {
    // A request may leave after its sender has given up, if its connection was stalled.
    if (leader != raft::NodeId{} && seen.term == term) return;
    role = type.type == WireType::pre_vote ? raft::Role::pre_candidate : raft::Role::candidate;
    if (role == raft::Role::candidate) voted_for = self;
    leader = {};
    last_index = seen.last_index;
    last_term = seen.last_term;
  } else if (type.replicates()) {
    role = raft::Role::leader;
    leader = self;
    last_index = std::max(last_index, seen.last_index);
    last_term = std::max(last_term, seen.last_term);
    commit_index = std::max(commit_index, seen.commit_index);
  } else if (type.answers_leader() && seen.success) {
    // A reply without an index most likely answers the latest append.
    const bool lacks_index =
        type.type != WireType::heartbeat_reply && seen.last_index == raft::Index{};
    const raft::Index acknowledged = lacks_index ? offered_index : seen.last_index;
    if (acknowledged <= matched) return;
    last_index = matched = acknowledged;
    last_term = offered_term;
  } else if (type.type == WireType::request_vote_reply && seen.success) {
    voted_for = seen.peer;
  }
}

// A request for a vote changes nothing until it is answered, since a server may ignore it.
void WireView::Server::on_received(const node::WireMessage& type, const node::WireSeen& seen) {
  const bool is_denial = type.type == WireType::request_vote_reply && !seen.success;
  if (type.replicates() || type.answers_leader() || is_denial) enter(seen.term);
  if (!type.replicates() || seen.term < term) return;
  role = raft::Role::follower;
  leader = seen.peer;
  offered_term = std::max(offered_term, seen.last_term);
  if (seen.last_index != raft::Index{}) offered_index = seen.last_index;
  offered_commit = std::max(offered_commit, type.is_append() ? seen.commit_index : seen.last_index);
}

void WireView::on_message(raft::NodeId node, const node::WireSeen& seen) {
  if (seen.type == node::WireSeen::kUndecoded) {
    has_gap_ = true;
    return;
  }
  if (!group_) group_ = seen.group;
  if (seen.group != group_ || seen.type >= words_of(WireType{}).size()) return;
  const node::WireMessage type{static_cast<WireType>(seen.type)};
  Server& server = servers_[node];
  seen.is_sent ? server.on_sent(node, type, seen) : server.on_received(type, seen);
  server.commit_index =
      std::max(server.commit_index, std::min(server.offered_commit, server.matched));
  const proxy::Envelope label = label_of(type);
  proxy::Outcomes& count = counts_[{label.type, label.kind}];
  ++(seen.is_sent ? count.sent : count.delivered).messages;
}

// A leader resigns without a message, and one without followers sends none at all.
void WireView::on_status(const node::Status& polled) {
  Server& server = servers_[polled.node];
  const bool leads = polled.role == raft::Role::leader;
  const bool has_changed = std::exchange(server.driver_says_it_leads, leads) != leads;
  if (has_driver_terms_) server.enter(polled.term);
  if (has_driver_terms_ && polled.term < server.term) return;
  if (has_changed && !leads && server.role == raft::Role::leader) {
    server.role = raft::Role::follower;
    server.leader = {};
  } else if (has_changed && leads && (has_driver_terms_ || counts_.empty())) {
    server.role = raft::Role::leader;
    server.leader = polled.node;
  }
}

void WireView::on_exited(raft::NodeId node) {
  Server& server = servers_[node];
  server.role = raft::Role::follower;
  server.leader = {};
  server.matched = {};
  server.driver_says_it_leads = false;
}

std::optional<node::Accepted> WireView::on_write(raft::NodeId node,
                                                 const node::ClientRequest& request) {
  Server& server = servers_[node];
  if (server.role != raft::Role::leader) return std::nullopt;
  server.promised_index = std::max(server.promised_index, server.last_index) + 1;
  return node::Accepted{request.client, request.request, server.promised_index, server.term};
}

node::Status WireView::completed(node::Status status) const {
  const Server server = servers_.contains(status.node) ? servers_.at(status.node) : Server{};
  status.role = server.role;
  status.term = server.term;
  status.leader = server.leader;
  status.voted_for = server.voted_for;
  status.log_index = std::max(server.last_index, server.promised_index);
  status.log_term = server.promised_index > server.last_index ? server.term : server.last_term;
  status.commit_index = status.applied_index = server.commit_index;
  return status;
}

raft::Index WireView::last_index_of_leader() const {
  std::pair<raft::Term, raft::Index> newest;
  for (const auto& [node, server] : servers_)
    newest = std::max(newest, {server.last_term, server.last_index});
  return newest.second;
}

void WireView::count_messages_in(proxy::Sums& totals) const {
  for (proxy::TypeSum& sum : totals.types) {
    if (sum.type != proxy::MessageType::client)
      sum.outcomes.sent.messages = sum.outcomes.delivered.messages = 0;
  }
  for (const auto& [label, count] : counts_)
    totals.types.push_back({label.first, label.second, count});
}

}  // namespace run
