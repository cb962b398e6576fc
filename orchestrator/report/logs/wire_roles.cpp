// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/wire_roles.h"

#include <string>
#include <utility>

namespace report {

WireRoles::Told WireRoles::on_event(const LogEvent& event) {
  namespace offer = evidence::offer;
  if (const auto* fault = std::get_if<const evidence::FaultEvent*>(&event)) {
    if (const auto* run = std::get_if<evidence::RunStarted>(&(*fault)->detail)) {
      applies_ = (run->offers() & (offer::kWire | offer::kRoles)) == offer::kWire;
      polls_have_terms_ = (run->offers() & offer::kTerms) != 0;
    }
  }
  if (!applies_ || !std::holds_alternative<const evidence::NodeEvent*>(event)) return {event};
  const evidence::NodeEvent& own = *std::get<const evidence::NodeEvent*>(event);
  Node& node = nodes_[own.node];
  if (std::exchange(node.incarnation, own.incarnation) != own.incarnation) {
    node.server.on_restart();
    node.is_shown = false;
    node.may_have_lost_term = true;
    node.has_resigned = false;
  }
  replay::wire::Shown& shown = node.server.shown;
  const raft::Role before = shown.role;
  const auto* wire = std::get_if<evidence::OnWire>(&own.detail);
  const bool has_changed = wire != nullptr && is_changed_by(*wire, own.node, node);
  if (!node.is_shown) return {event};
  const bool is_poll = std::holds_alternative<evidence::RoleChanged>(own.detail) ||
                       std::holds_alternative<evidence::TermAdvanced>(own.detail);
  if (const auto* polled = std::get_if<evidence::RoleChanged>(&own.detail)) {
    const bool is_of_reign = polls_have_terms_ && own.term.value >= node.led;
    const bool resigns = polled->from_role == raft::Role::leader && polled->reason != "unanswered";
    if (is_of_reign && (resigns || own.role == raft::Role::leader))
      node.has_resigned = own.role != raft::Role::leader;
  }
  if (is_poll && is_outdated(own, shown)) return {event, nullptr, &shown};
  // A poll that contradicts the messages may be of any term. A leader resigns without a message.
  if (std::holds_alternative<evidence::RoleChanged>(own.detail) && own.role != shown.role) {
    const bool has_term = polls_have_terms_ && own.has_role;
    if (shown.role == raft::Role::leader) shown.resign();
    // A leader without followers sends nothing.
    if (has_term && own.role == raft::Role::leader) {
      shown.enter(own.term.value);
      shown.role = raft::Role::leader;
    }
    return {event};
  }
  if (is_poll && polls_have_terms_) return {event};
  with_term_ = own;
  with_term_.term = raft::Term{shown.term};
  with_term_.role = shown.role;
  if (!has_changed) return {&with_term_};
  change_ = with_term_;
  change_.name = "role_changed";
  change_.has_role = true;
  const bool has_won =
      shown.role == raft::Role::leader && std::exchange(node.led, shown.term) != shown.term;
  if (has_won) node.has_resigned = false;
  change_.detail = evidence::RoleChanged{
      before, std::string(has_won ? kWonOnWire : kShownOnWire), {}, {}, {}, 0};
  return {&with_term_, &change_};
}

// No status tells a candidate from a follower.
bool WireRoles::is_outdated(const evidence::NodeEvent& poll,
                            const replay::wire::Shown& shown) const {
  const bool is_of_earlier_term = polls_have_terms_ && poll.term.value < shown.term;
  const bool is_of_later_term = polls_have_terms_ && poll.term.value > shown.term;
  const bool campaigns =
      shown.role == raft::Role::candidate || shown.role == raft::Role::pre_candidate;
  // A leader resigns without a message. A poll that got no answer has no term of its own.
  const bool may_be_resignation = shown.role == raft::Role::leader && !poll.has_role;
  const bool overlooks_campaign = campaigns && poll.role != raft::Role::leader && !is_of_later_term;
  return overlooks_campaign || (is_of_earlier_term && !may_be_resignation);
}

bool WireRoles::is_changed_by(const evidence::OnWire& wire, raft::NodeId id, Node& node) {
  const node::WireMessage& message = wire.message;
  // A server has a role in each of its groups, and a lane has room for one.
  if (!message.group.empty()) return false;
  const bool is_pre_vote =
      message.type == node::WireType::pre_vote || message.type == node::WireType::pre_vote_reply;
  // It has waited in the kernel for the end of a partition.
  if (wire.is_sent && message.replicates() && node.has_resigned && message.term == node.led)
    return false;
  const bool campaigns_anew = wire.is_sent && message.type == node::WireType::pre_vote &&
                              node.led && message.term > node.led;
  node.has_resigned = node.has_resigned || campaigns_anew;
  const replay::wire::Shown before = node.server.shown;
  if (wire.is_sent && !is_pre_vote && message.term > 0 &&
      std::exchange(node.may_have_lost_term, false) && message.term < before.term)
    node.server = {};
  node.server.on_message(id, wire);
  const replay::wire::Shown& shown = node.server.shown;
  const bool differs = shown.role != before.role || shown.term != before.term;
  if (node.is_shown) return differs;
  // The term from before a restart stands only once the server has stated one.
  node.is_shown = differs || (!node.may_have_lost_term && shown.term > 0);
  return node.is_shown;
}

}  // namespace report
