// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/silence.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"

namespace report {

using evidence::MessageEvent;

void Silence::on_fault(const evidence::FaultEvent& event) {
  if (const auto* started = std::get_if<evidence::NodeStarted>(&event.detail)) {
    down_.erase(started->node);
  } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
    down_.insert(killed->node);
  } else if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail)) {
    down_.insert(exited->node);
  } else if (const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail)) {
    // A kill does not last: the node is down until it starts.
    const squall::FaultTraits traits = fault->traits();
    if (traits.lasts()) faults_[fault->id] = {fault->fault, fault->targets, traits.holds_up()};
  } else if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
    faults_.erase(ended->id);
  }
}

// In a long run the proxy stops logging deliveries, but the receiver still shows them.
void Silence::on_node(const evidence::NodeEvent& event) {
  if (!evidence::message_of<evidence::AppendEntries>(event.cause)) return;
  links_[{std::get<evidence::MessageCause>(event.cause).src, event.node}] = {};
}

void Silence::on_message(const MessageEvent& message) {
  const bool of_leader = !message.reply && (message.type == proxy::MessageType::append_entries ||
                                            message.type == proxy::MessageType::install_snapshot);
  if (!of_leader) return;
  Counts& counts = links_[{message.src, message.dst}];
  switch (message.fate) {
    case MessageEvent::Fate::forwarded:
      if (counts.damaged.erase(message.number) == 0) counts = {};
      break;
    case MessageEvent::Fate::duplicated:
      break;
    case MessageEvent::Fate::corrupted:
      counts.damaged.insert(message.number);
      ++counts.lost[fault_name(message.rule)];
      break;
    case MessageEvent::Fate::delayed:
    case MessageEvent::Fate::held:
      ++counts.held[message.rule];
      break;
    case MessageEvent::Fate::dropped:
      ++counts.lost[message.rule.empty() ? evidence::words(message.reason)
                                         : fault_name(message.rule)];
      break;
  }
}

std::string Silence::fault_name(const std::string& id) const {
  if (id.empty()) return {};
  const auto fault = faults_.find(id);
  return fmt::format("{} '{}'", fault == faults_.end() ? "fault" : fault->second.kind, id);
}

std::string Silence::between(raft::NodeId src, raft::NodeId dst) const {
  if (down_.contains(src)) return fmt::format("{} is down", node::node_name(src));
  std::string text;
  const auto add = [&text](const std::string& more) { text += (text.empty() ? "" : ", ") + more; };
  for (const auto& [id, fault] : faults_) {
    const auto& targets = fault.targets;
    if (fault.holds_up && std::find(targets.begin(), targets.end(), src) != targets.end()) {
      add(fmt::format("{} has {}", node::node_name(src), fault_name(id)));
    }
  }
  const auto link = links_.find({src, dst});
  if (link == links_.end()) return text;
  for (const auto& [cause, count] : link->second.lost)
    add(fmt::format("{} lost by {}", evidence::count(count, "message"), cause));
  for (const auto& [rule, count] : link->second.held)
    add(fmt::format("{} held back by {}", evidence::count(count, "message"), fault_name(rule)));
  return text;
}

}  // namespace report
