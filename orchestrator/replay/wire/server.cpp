// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/wire/server.h"

#include <utility>

#include "raft/assert.h"

namespace replay::wire {

using node::WireType;

std::optional<Position> end_of(const node::WireMessage& message) {
  if (!message.log_index) return std::nullopt;
  return Position{
      message.entries.empty() ? message.log_term.value_or(0) : message.entries.back().term,
      *message.log_index + message.entries.size()};
}

void Shown::enter(std::uint64_t newer_term) {
  if (newer_term <= term) return;
  term = newer_term;
  voted_for = {};
  matched = 0;
  resign();
}

void Shown::declare(std::uint64_t own_term) {
  enter(own_term);
  sent_term = std::max(sent_term, own_term);
}

void Shown::resign() {
  role = raft::Role::follower;
  leader = {};
}

Server::Effect Server::on_message(raft::NodeId self, const evidence::OnWire& wire,
                                  evidence::Where where) {
  const node::WireMessage& message = wire.message;
  Effect effect;
  effect.before = shown;
  if (wire.is_sent) {
    show_sent(self, wire, effect);
    bound_by_sent(self, wire, effect);
  } else {
    show_received(wire, effect);
    bound_by_received(wire, where);
  }
  if (message.replicates()) {
    newest_leader_term = std::max(newest_leader_term, message.term);
    const auto committed = message.is_append() ? message.commit_index : message.log_index;
    commit_index = std::max(commit_index, committed.value_or(0));
    may_be_committed = std::max(may_be_committed, commit_index);
  }
  // What it has matched with one leader need not be what a later one commits.
  if (shown.term >= newest_leader_term)
    shown.commit_index = std::max(shown.commit_index, std::min(commit_index, shown.matched));
  return effect;
}

void Server::on_restart() {
  shown.resign();
  shown.matched = shown.unread_term = 0;
}

void Server::show_sent(raft::NodeId self, const evidence::OnWire& wire, Effect& effect) {
  const node::WireMessage& message = wire.message;
  // A pre-vote names a term that nobody has entered.
  if (message.type == WireType::pre_vote_reply) return;
  const bool is_pre_vote = message.type == WireType::pre_vote;
  // It campaigns or leads in a term below one that has reached it, so it has not read that.
  const bool claims_term = message.type == WireType::request_vote || message.replicates();
  if (claims_term && shown.sent_term <= message.term && message.term < shown.term) {
    shown.unread_term = std::exchange(shown.term, message.term);
    shown.resign();
  }
  if (!is_pre_vote) shown.declare(message.term);
  if (message.answers_leader()) return show_answer(wire, effect);
  if (message.term < shown.term) return;
  if (is_pre_vote || message.type == WireType::request_vote) {
    // A request may leave after its election is over, if its connection was stalled.
    if (shown.leader != raft::NodeId{} && message.term == shown.term) return;
    shown.role = is_pre_vote ? raft::Role::pre_candidate : raft::Role::candidate;
    if (!is_pre_vote) shown.voted_for = self;
    shown.leader = {};
    // A candidate names its last entry, which shows a snapshot as well as an append does.
    if (snapshot_ && has_answered_snapshot_ && end_of(message) >= snapshot_) show_installed(effect);
    shown.last = end_of(message).value_or(shown.last);
  } else if (message.replicates()) {
    shown.role = raft::Role::leader;
    shown.leader = self;
    const Position end = end_of(message).value_or(Position{});
    shown.last = {std::max(shown.last.term, end.term), std::max(shown.last.index, end.index)};
    shown.commit_index = std::max(shown.commit_index, message.commit_index.value_or(0));
  } else if (message.grants_vote()) {
    shown.voted_for = wire.peer;
  }
}

// A reply that states no term most likely answers the newest leader.
void Server::show_answer(const evidence::OnWire& wire, Effect& effect) {
  const node::WireMessage& reply = wire.message;
  const bool answers_offer =
      reply.term == offer_.term || (reply.term == 0 && wire.peer == offer_.leader);
  if (!answers_offer || offer_.term < shown.term) return;
  shown.enter(offer_.term);
  shown.role = raft::Role::follower;
  shown.leader = offer_.leader;
  if (reply.likely_accepts()) return show_acknowledged(reply, effect);
  if (reply.success == false) silence_.restart();
}

void Server::show_installed(Effect& effect) {
  RAFT_ASSERT(snapshot_.has_value());
  effect.installed = std::exchange(snapshot_, std::nullopt);
  has_answered_snapshot_ = false;
  shown.last = *effect.installed;
  shown.matched = std::max(shown.matched, shown.last.index);
}

void Server::show_acknowledged(const node::WireMessage& reply, Effect& effect) {
  // A server that drops a snapshot may answer it all the same: see snapshot_silence.h.
  if (reply.type == WireType::install_snapshot_reply && snapshot_) {
    const bool answers_last_chunk = !reply.log_index || *reply.log_index >= snapshot_->index;
    has_answered_snapshot_ = has_answered_snapshot_ || answers_last_chunk;
    silence_.restart();
    return;
  }
  // A reply without an index most likely answers the latest message of its type.
  const std::uint64_t latest = reply.type == WireType::heartbeat_reply ? 0 : offer_.end.index;
  const std::uint64_t index = reply.log_index.value_or(latest);
  if (index == 0) return;
  if (snapshot_ && index >= snapshot_->index) show_installed(effect);
  const Position held =
      index == offer_.end.index ? offer_.end : Position{offer_.log.last_up_to(index).term, index};
  const std::optional<Position> conflict = offer_.log.conflict_with(shown.last);
  effect.replaces_entries = conflict && conflict->index <= index && shown.last.index > 0;
  if (effect.replaces_entries || held > shown.last) {
    shown.last = held;
  } else if (index > shown.last.index) {
    shown.last.index = index;  // no message has shown the term of that entry
  }
  shown.matched = std::max(shown.matched, index);
  if (snapshot_ && *snapshot_ < shown.last) snapshot_.reset();
}

// A server may never read a message, so none changes its role. A follower has none to lose, and
// need not answer a heartbeat. A request for a vote changes nothing until it is answered.
void Server::show_received(const evidence::OnWire& wire, Effect& effect) {
  const node::WireMessage& message = wire.message;
  const bool follows = shown.role == raft::Role::follower;
  const bool is_denial = message.type == WireType::request_vote_reply && message.success != true;
  if (message.replicates() || message.answers_leader() || is_denial) {
    shown.unread_term = std::max(shown.unread_term, message.term);
    if (follows) shown.enter(message.term);
  }
  if (!message.replicates() || message.term < std::max(shown.term, offer_.term)) return;
  if (follows) shown.leader = wire.peer;
  if (message.term > offer_.term) offer_ = {message.term, wire.peer, {}, {}};
  offer_.log.add(message);
  if (const auto end = end_of(message); end && end->index > 0) offer_.end = *end;
  const bool follows_snapshot =
      snapshot_ && has_answered_snapshot_ && message.log_index >= snapshot_->index;
  const bool continues_log = !message.entries.empty() && message.log_index <= shown.last.index;
  if (continues_log && !follows_snapshot) snapshot_.reset();  // the leader sends entries after all
  if (message.type == WireType::install_snapshot) show_snapshot(wire, effect);
  if (message.type == WireType::heartbeat) show_heartbeat(message, effect);
}

void Server::show_heartbeat(const node::WireMessage& heartbeat, Effect& effect) {
  if (snapshot_ && has_answered_snapshot_ && silence_.on_heartbeat(heartbeat))
    show_installed(effect);
}

// A snapshot may come in several messages, but a new connection begins it again.
void Server::show_snapshot(const evidence::OnWire& wire, Effect& effect) {
  const Position end = end_of(wire.message).value_or(Position{});
  if (wire.message.log_index && end <= shown.last) return;  // the server ignores it
  effect.begins_snapshot =
      snapshot_connection_ != wire.connection || snapshot_ != end || has_answered_snapshot_;
  has_answered_snapshot_ = false;
  snapshot_connection_ = wire.connection;
  snapshot_ = end;
}

// Null if the term is so old that it may have been forgotten.
Candidacy* Server::candidacy_in(std::uint64_t term, raft::NodeId self) {
  constexpr std::size_t kKeptTerms = 16;
  if (candidacies.size() == kKeptTerms && term < candidacies.begin()->first) return nullptr;
  const auto [found, is_new] = candidacies.try_emplace(term);
  if (is_new) {
    found->second.votes = {self};
    found->second.may_inherit = may_be_committed;
    if (newest_leader_term < term) found->second.committed_before = commit_index;
  }
  if (candidacies.size() > kKeptTerms) candidacies.erase(candidacies.begin());
  return &found->second;
}

void Server::bound_by_sent(raft::NodeId self, const evidence::OnWire& wire, Effect& effect) {
  const node::WireMessage& message = wire.message;
  const bool asks = message.type == WireType::request_vote;
  const bool leads = message.replicates() ||
                     (message.type == WireType::read_index_reply && message.success != false);
  Candidacy* const own = asks || leads ? candidacy_in(message.term, self) : nullptr;
  if (own == nullptr) return;
  // Fields that a server never fills look like an empty log. `conformance` judges that claim.
  const bool denies_its_log = position_in(message) == Position{} && commit_index > 0;
  if (asks && !denies_its_log) own->last_entry = position_in(message);
  // A thread of a deposed leader may still send in the old term, from the log of the new one.
  if (asks || message.term < newest_leader_term) return;
  effect.leading = own;
  effect.takes_office = !own->leads;
  own->leads = true;
  effect.commit_before = own->commit_index;
  if (effect.takes_office && own->last_entry) {
    own->log.add(*own->last_entry);
    own->log.add(Position{message.term, own->last_entry->index + 1});
  }
  if (message.replicates()) own->log.add(message);
  if (message.replicates() && (message.log_index || message.type != WireType::heartbeat)) {
    std::uint64_t& offered = own->offered[wire.peer];
    offered = std::max(offered, message.log_index ? end_of(message)->index : UINT64_MAX);
  }
  own->commit_index = std::max(own->commit_index, message.commit_index.value_or(0));
}

void Server::bound_by_received(const evidence::OnWire& wire, evidence::Where where) {
  const node::WireMessage& message = wire.message;
  if (message.type == WireType::read_index_reply)
    may_be_committed = std::max(may_be_committed, message.log_index.value_or(0));
  // A reply that states no term may belong to any of them, and may say anything.
  for (auto& [term, own] : candidacies) {
    if (message.term != 0 || message.success == false) break;
    if (message.type == WireType::request_vote_reply) own.votes.insert(wire.peer);
    own.lacks_match_index = own.lacks_match_index || message.answers_leader();
  }
  const auto found = candidacies.find(message.term);
  if (found == candidacies.end()) return;
  Candidacy& own = found->second;
  if (message.type == WireType::request_vote_reply && message.success != false)
    own.votes.insert(wire.peer);
  if (!message.answers_leader()) return;
  Candidacy::Follower& follower = own.followers[wire.peer];
  follower.answered = where;
  if (message.success == false) return;
  // No reply can match more than the leader has sent. One to a snapshot need not say how much.
  const std::uint64_t offered = own.offered[wire.peer];
  const bool is_bounded_by_offer = message.type == WireType::install_snapshot_reply &&
                                   !message.log_index && offered > 0 && offered != UINT64_MAX;
  const bool says_what = message.success && message.log_index;
  if (!says_what && !is_bounded_by_offer) {
    own.lacks_match_index = own.lacks_match_index || message.type != WireType::heartbeat_reply;
    return;
  }
  const std::uint64_t match_index =
      is_bounded_by_offer
          ? offered
          : std::max(*message.log_index, std::min(message.claimed_index.value_or(0), offered));
  if (match_index <= follower.match_index) return;
  follower.match_index = match_index;
  follower.acknowledged = where;
}

}  // namespace replay::wire
