// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/filter.h"

#include <algorithm>

namespace report {
namespace {

using Choice = LogFilter::Choice;

bool is_about(const evidence::NodeEvent& event, const std::string& client) {
  if (const auto* read = std::get_if<evidence::ReadServed>(&event.detail)) {
    return read->client == client;
  }
  const auto* applied = std::get_if<evidence::Applied>(&event.detail);
  return applied && std::any_of(applied->entries.begin(), applied->entries.end(),
                                [&](const auto& entry) { return entry.client == client; });
}

}  // namespace

bool belongs_to(raft::Term term, const evidence::NodeEvent& event) {
  if (const auto* wire = std::get_if<evidence::OnWire>(&event.detail))
    return wire->message.term == term.value;
  if (event.term == term) return true;
  if (const auto* granted = std::get_if<evidence::VoteGranted>(&event.detail)) {
    return granted->candidate_term == term;
  }
  if (const auto* denied = std::get_if<evidence::VoteDenied>(&event.detail)) {
    return denied->candidate_term == term;
  }
  if (event.term.next() != term) return false;
  if (std::holds_alternative<evidence::TimedOut>(event.detail)) return true;
  if (event.role == raft::Role::pre_candidate &&
      std::holds_alternative<evidence::RoleChanged>(event.detail)) {
    return true;
  }
  const auto* transfer = std::get_if<evidence::Transfer>(&event.detail);
  return transfer && transfer->phase == evidence::Transfer::Phase::sent_timeout_now;
}

Choice LogFilter::choose(const LogEvent& event, const Narrator& narrator) const {
  if (const auto* network = std::get_if<const evidence::NetworkEvent*>(&event)) {
    return choose(**network, narrator);
  }
  if (const auto* node = std::get_if<const evidence::NodeEvent*>(&event)) return choose(**node);
  if (const auto* fault = std::get_if<const evidence::FaultEvent*>(&event))
    return choose(**fault, narrator.victims());
  return choose(*std::get<const evidence::Operation*>(event));
}

bool LogFilter::has(raft::NodeId node, std::uint32_t incarnation, std::string_view printed) const {
  if (parts.empty()) return nodes.empty() || nodes.contains(node);
  return std::ranges::any_of(parts, [&](const Part& part) {
    return part.node == node && (part.incarnation == 0 || part.incarnation == incarnation) &&
           (part.process.empty() || printed.starts_with(part.process + ": "));
  });
}

bool LogFilter::allows(Topic topic, std::string_view event) const {
  return (topics.empty() || topics.contains(topic)) && (events.empty() || events.contains(event));
}

Choice LogFilter::choose(const evidence::NodeEvent& event) const {
  const bool is_wanted = messages && !std::holds_alternative<evidence::WireTotals>(event.detail);
  if (event.is_of_wire() && !is_wanted && !events.contains(event.name)) return Choice::no;
  const auto* printed = std::get_if<evidence::Printed>(&event.detail);
  const bool chosen =
      has(event.node, event.incarnation, printed ? printed->text : std::string_view()) &&
      (!term || belongs_to(*term, event)) && (client.empty() || is_about(event, client)) &&
      allows(topic_of(event), event.name);
  return chosen ? Choice::yes : Choice::no;
}

Choice LogFilter::choose(const evidence::FaultEvent& event, const FaultVictims& victims) const {
  const Topic topic = topic_of(event);
  const bool is_fault = topic == Topic::fault;
  const bool explains_leader = is_fault && victims.strikes_leader(event);
  if (!allows(topic, event.name) && !(explains_leader && allows(Topic::leader, event.name)))
    return Choice::no;
  const bool is_named = events.contains(event.name);
  const FaultVictims::Nodes hit = nodes.empty() ? FaultVictims::Nodes{} : victims.of(event);
  if (!hit.empty() && std::ranges::find_first_of(hit, nodes) == hit.end()) {
    // Among all events of a node, a fault elsewhere explains what it sees.
    const bool is_background = topics.empty() && events.empty() &&
                               (std::holds_alternative<evidence::FaultStarted>(event.detail) ||
                                std::holds_alternative<evidence::FaultEnded>(event.detail));
    return is_background ? Choice::context : Choice::no;
  }
  const bool is_narrowed = term || !client.empty() || !parts.empty();
  if (is_named || (!is_narrowed && (nodes.empty() || is_fault))) return Choice::yes;
  return is_fault ? Choice::context : Choice::no;
}

Choice LogFilter::choose(const evidence::Operation& event) const {
  const bool chosen = has(event.node) && (!term || event.term == *term) &&
                      (client.empty() || event.client == client) &&
                      allows(Topic::client, name_of(event.phase));
  return chosen ? Choice::yes : Choice::no;
}

Choice LogFilter::choose(const evidence::NetworkEvent& event, const Narrator& narrator) const {
  if (std::holds_alternative<evidence::Stalled>(event.detail)) {
    return allows(Topic::error, event.name) && nodes.empty() && !term && client.empty()
               ? Choice::yes
               : Choice::no;
  }
  if (!messages) return Choice::no;
  if (std::holds_alternative<evidence::Capped>(event.detail)) return Choice::yes;
  const auto* message = std::get_if<evidence::MessageEvent>(&event.detail);
  const bool chosen = message && (has(message->src, message->incarnation) || has(message->dst)) &&
                      (!term || narrator.term_of(message->src) == *term) && client.empty() &&
                      allows(Topic::net, event.name);
  return chosen ? Choice::yes : Choice::no;
}

}  // namespace report
