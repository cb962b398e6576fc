// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/entry_on_wire.h"

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"

namespace report {
namespace {

std::string names_in(const std::set<raft::NodeId>& nodes) {
  return evidence::names_of_nodes({nodes.begin(), nodes.end()});
}

// The term that the sender's log has at this index, if the message shows it.
std::optional<std::uint64_t> term_shown_at(const node::WireMessage& message, std::uint64_t index) {
  if (const auto carried = entry_in(message, index)) return carried->term;
  return message.log_index == index ? message.log_term : std::nullopt;
}

}  // namespace

std::optional<SeenEntry> entry_in(const node::WireMessage& message, std::uint64_t index) {
  if (!message.is_append() || !message.log_index || index <= *message.log_index)
    return std::nullopt;
  const std::uint64_t place = index - *message.log_index - 1;
  if (place >= message.entries.size()) return std::nullopt;
  const node::WireEntry& entry = message.entries[place];
  return SeenEntry{index, entry.term, message.group, entry.write};
}

bool EntryOnWire::is_step(const evidence::NodeEvent& event) {
  const auto* wire = std::get_if<evidence::OnWire>(&event.detail);
  if (wire == nullptr || !wire->is_sent || wire->message.group != entry_.group) return false;
  const node::WireMessage& message = wire->message;
  if (message.replicates()) return is_step_of_leader(event.node, *wire);
  const auto leader_has_it = is_in_log_of_.find(message.term);
  return message.acknowledges() && message.promised_index() >= entry_.index &&
         leader_has_it != is_in_log_of_.end() && leader_has_it->second &&
         acknowledged_.insert(event.node).second;
}

bool EntryOnWire::is_step_of_leader(raft::NodeId leader, const evidence::OnWire& wire) {
  const node::WireMessage& message = wire.message;
  const std::optional<std::uint64_t> shown = term_shown_at(message, entry_.index);
  if (shown) is_in_log_of_[message.term] = *shown == entry_.term;
  const auto known = is_in_log_of_.find(message.term);
  if (known != is_in_log_of_.end() && !known->second && message.commit_index >= entry_.index)
    is_rival_committed_ = true;
  if (shown && *shown != entry_.term) return std::exchange(rival_, shown) != shown;
  bool is_news = false;
  if (entry_in(message, entry_.index)) {
    first_sender_ = first_sender_.value_or(leader);
    is_news = sent_.emplace(message.term, wire.peer).second;
  }
  if (message.commit_index < entry_.index) return is_news;
  const auto has_it = is_in_log_of_.find(message.term);
  if (has_it == is_in_log_of_.end()) is_index_committed_ = true;
  if (has_it == is_in_log_of_.end() || !has_it->second) return is_news;
  if (!announcer_) acknowledged_by_then_ = acknowledged_;
  announcer_ = announcer_.value_or(leader);
  return told_.insert(wire.peer).second || is_news;
}

std::string EntryOnWire::summary() const {
  std::string text;
  if (first_sender_) text += fmt::format(" {} sent it first.", node::node_name(*first_sender_));
  text += acknowledged_.empty() ? " Nobody acknowledged it."
                                : fmt::format(" {} acknowledged it.", names_in(acknowledged_));
  if (announcer_) {
    text += fmt::format(" {} announced its commit{}.", node::node_name(*announcer_),
                        acknowledged_by_then_.empty()
                            ? ""
                            : " after the acknowledgement of " + names_in(acknowledged_by_then_));
  } else if (is_rival_committed_) {
    text += " Another entry was committed in its place.";
  } else if (is_index_committed_) {
    text +=
        " A later leader announced a commit beyond this index, but did not show its entry here.";
  } else {
    text += " No message announces its commit.";
  }
  if (rival_)
    text += fmt::format(" Another leader had an entry of term {} at this index.", *rival_);
  return text;
}

}  // namespace report
