// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/wire_view.h"

#include <algorithm>

namespace run {
namespace {

using replay::wire::Shown;

// The summary has no entries, so it stands for a message that names the last of them.
evidence::OnWire message_of(const node::WireSeen& seen) {
  node::WireMessage message{.type = static_cast<node::WireType>(seen.type),
                            .term = seen.term.value,
                            .commit_index = seen.commit_index.value,
                            .success = seen.success};
  if (seen.last_index != raft::Index{} || !message.answers_leader()) {
    message.log_index = seen.last_index.value;
    message.log_term = seen.last_term.value;
  }
  return {.is_sent = seen.is_sent, .peer = seen.peer, .message = std::move(message)};
}

}  // namespace

void WireView::on_own_term(Node& node, std::uint64_t term) {
  if (term == 0) return;
  if (node.may_have_lower_term && term < node.server.shown.term) node.server.shown = {};
  node.may_have_lower_term = false;
}

std::vector<node::Accepted> WireView::on_message(raft::NodeId node, const node::WireSeen& seen,
                                                 raft::Time now) {
  if (seen.type == node::WireSeen::kUndecoded) {
    has_gap_ = true;
    return {};
  }
  if (!group_) group_ = seen.group;
  if (seen.group != group_ || seen.type >= words_of(node::WireType{}).size()) return {};
  const evidence::OnWire wire = message_of(seen);
  const proxy::Envelope label = label_of(wire.message);
  proxy::Outcomes& count = counts_[{label.type, label.kind}];
  ++(seen.is_sent ? count.sent : count.delivered).messages;

  replay::wire::Server& server = nodes_[node].server;
  std::deque<node::Accepted>& unsent = nodes_[node].unsent;
  const bool is_pre_vote = wire.message.type == node::WireType::pre_vote ||
                           wire.message.type == node::WireType::pre_vote_reply;
  if (seen.is_sent && !is_pre_vote) on_own_term(nodes_[node], seen.term.value);
  if (seen.is_sent || !server.shown.may_be_outranked()) nodes_[node].silent_since = now;
  std::uint64_t index = server.on_message(node, wire).before.last.index;
  if (server.shown.role != raft::Role::leader) unsent.clear();
  std::vector<node::Accepted> appended;
  for (; !unsent.empty() && index < server.shown.last.index; unsent.pop_front()) {
    appended.push_back(unsent.front());
    appended.back().log_index = raft::Index{++index};
  }
  return appended;
}

// A leader resigns without a message, and one without followers sends none at all.
void WireView::on_status(const node::Status& polled) {
  Node& node = nodes_[polled.node];
  Shown& shown = node.server.shown;
  const bool leads = polled.role == raft::Role::leader;
  const bool has_changed = std::exchange(node.driver_says_it_leads, leads) != leads;
  if (has_driver_terms_ && leads) on_own_term(node, polled.term.value);
  if (has_driver_terms_) shown.declare(polled.term.value);
  if (has_driver_terms_ && polled.term.value < shown.term) return;
  if (has_changed && !leads && shown.role == raft::Role::leader) {
    shown.resign();
    shown.enter(shown.unread_term);
  } else if (has_changed && leads && (has_driver_terms_ || counts_.empty())) {
    shown.role = raft::Role::leader;
    shown.leader = polled.node;
  }
}

void WireView::look_at_silence(raft::NodeId node, raft::Time now, raft::Duration patience) {
  Shown& shown = nodes_[node].server.shown;
  if (shown.may_be_outranked() && now >= nodes_[node].silent_since + patience)
    shown.enter(shown.unread_term);
}

void WireView::on_exited(raft::NodeId node) {
  nodes_[node].server.on_restart();
  nodes_[node].driver_says_it_leads = false;
  nodes_[node].may_have_lower_term = true;
  nodes_[node].unsent.clear();
}

void WireView::on_write(raft::NodeId node, const node::ClientRequest& request) {
  const Shown& shown = nodes_[node].server.shown;
  if (shown.role == raft::Role::leader)
    nodes_[node].unsent.push_back({request.client, request.request, {}, raft::Term{shown.term}});
}

void WireView::on_reply(raft::NodeId node, const node::ClientReply& reply) {
  std::erase_if(nodes_[node].unsent,
                [&reply](const node::Accepted& write) { return write.client == reply.client; });
}

node::Status WireView::completed(node::Status status) const {
  const Shown shown = nodes_.contains(status.node) ? nodes_.at(status.node).server.shown : Shown{};
  status.role = shown.role;
  status.term = raft::Term{shown.term};
  status.leader = shown.leader;
  status.voted_for = shown.voted_for;
  status.log_index = raft::Index{shown.last.index};
  status.log_term = raft::Term{shown.last.term};
  status.commit_index = status.applied_index = raft::Index{shown.commit_index};
  return status;
}

raft::Index WireView::last_index_of_leader() const {
  replay::wire::Position newest;
  for (const auto& [id, node] : nodes_)
    newest = std::max(newest, node.server.shown.last);
  return raft::Index{newest.index};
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
