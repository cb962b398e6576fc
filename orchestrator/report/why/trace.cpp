// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/why/trace.h"

#include <fmt/format.h>

#include "node/protocol/requests.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/sentence.h"
#include "proxy/wire/seconds.h"

namespace report::why {
namespace {

constexpr std::size_t kMaxTraced = 200'000;

}  // namespace

std::string seconds_text(raft::Duration time) {
  return fmt::format("{:.3f} s", squall::in_seconds(time));
}

std::string name(NodeId node) {
  return evidence::name_of_node(node);
}

std::string names(const std::set<NodeId>& nodes) {
  return evidence::names_of_nodes({nodes.begin(), nodes.end()});
}

std::string entry_text(replay::wire::Position position) {
  if (position.term == 0) return fmt::format("entry {}", position.index);
  return fmt::format("entry {} of term {}", position.index, position.term);
}

std::string Message::content() const {
  if (type == WireType::install_snapshot)
    return log_index ? "a snapshot up to " + entry_text(end) : "a snapshot";
  if (entry_count == 0 || !log_index) return node::text_of(*this);
  if (entry_count == 1) return entry_text(end);
  return fmt::format("entries {} to {}", *log_index + 1, end.index);
}

replay::wire::Shown Group::state_of(NodeId node) const {
  return servers.contains(node) ? servers.at(node).shown : replay::wire::Shown{};
}

void Trace::add(const LogEvent& event) {
  if (name_of_event(event) == evidence::RunStarted::kName) start_ = time_of(event);
  now = std::max(now, time_of(event) - start_);
  std::visit([this](const auto* one) { on(*one); }, event);
}

void Trace::on(const evidence::NodeEvent& event) {
  Machine& machine = machines[event.node];
  const auto* changed = std::get_if<evidence::RoleChanged>(&event.detail);
  if (changed != nullptr && changed->reason != "unanswered")
    machine.has_resigned = machine.says_it_leads && event.role != raft::Role::leader;
  machine.says_it_leads = event.has_role && event.role == raft::Role::leader;
  if (const auto* started = std::get_if<evidence::Started>(&event.detail)) {
    election_timeout = std::max(election_timeout, started->election_timeout_max);
    if (machine.voters.empty()) machine.voters = started->first_configuration.voters;
  }
  const auto* members = std::get_if<evidence::NamedMembers>(&event.detail);
  if (members != nullptr && !members->voters.empty()) machine.voters = members->voters;
  const auto* totals = std::get_if<evidence::WireTotals>(&event.detail);
  if (totals != nullptr && !totals->problem.empty()) is_decoded = false;
  const auto* wire = std::get_if<evidence::OnWire>(&event.detail);
  if (wire == nullptr) return;

  Group& group = groups[wire->message.group];
  replay::wire::Server& server = group.servers[event.node];
  server.on_message(event.node, *wire);
  Message& message = group.messages.emplace_back(
      Message{wire->message, now, event.where, event.node, wire->peer, wire->is_sent});
  message.end = replay::wire::end_of(message).value_or(replay::wire::Position{});
  message.entry_count = message.entries.size();
  replay::wire::for_each_entry(
      message, [&](replay::wire::Position at, const node::WireEntry& entry) {
        const std::string& write = entry.write.empty() ? entry.digest : entry.write;
        if (message.is_sent && at.term == message.term && !write.empty())
          group.entries_of_write[write].try_emplace(at, message.clue({}, event.node, {}));
      });
  message.entries = std::vector<node::WireEntry>();
  message.state = server.shown;
  if (group.messages.size() <= kMaxTraced) return;
  group.messages.pop_front();
  group.complete_from = group.messages.front().at;
  if (group.entries_of_write.size() <= 2 * kMaxTraced) return;
  std::erase_if(group.entries_of_write, [&group](const auto& one) {
    return one.second.rbegin()->second.at < group.complete_from;
  });
}

void Trace::on(const evidence::FaultEvent& event) {
  const auto note = [&] { faults.push_back({"fault", {}, now, event.where, sentence(event)}); };
  if (const auto* step = std::get_if<evidence::StepFired>(&event.detail)) {
    steps[step->number] = now;
    if (step->moves_leader) note();
  } else if (std::holds_alternative<evidence::Finishing>(event.detail)) {
    steps[0] = now;
  } else if (const auto* ready = std::get_if<evidence::NodeReady>(&event.detail)) {
    machines[ready->node].is_up = true;
  } else if (const auto* started = std::get_if<evidence::NodeStarted>(&event.detail)) {
    machines[started->node].started = now;
    if (started->address.empty()) return;
    note();
    lasting_[name(started->node)] = faults.back();
  } else if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail)) {
    machines[exited->node].is_up = false;
    for (auto& [key, group] : groups) {
      if (group.servers.contains(exited->node)) group.servers.at(exited->node).on_restart();
    }
    if (!exited->expected) note();
  } else if (const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail)) {
    note();
    if (!fault->traits().lasts()) return;
    in_force_[fault->id] = *fault;
    lasting_[fault->id] = faults.back();
  } else if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
    lasting_.erase(ended->id);
    if (in_force_.erase(ended->id) > 0) note();
  }
}

void Trace::on(const evidence::Operation& event) {
  constexpr std::size_t kMaxValueBytes = 200;
  evidence::Operation kept = event;
  kept.at = now;
  if (node::is_of_register(event.op)) {
    kept.value = evidence::telling_part(event.value, kMaxValueBytes);
    kept.expected = std::string();
  }
  if (event.phase == evidence::Operation::Phase::invoke) {
    open_[event.client] = std::move(kept);
  } else if (auto invoked = open_.extract(event.client)) {
    const bool has_only_compared = event.op == node::OpKind::cas &&
                                   event.phase == evidence::Operation::Phase::ok && !event.swapped;
    const bool reads = has_only_compared || node::only_reads(node::Operation{
                                                event.op, event.key, invoked.mapped().value, {}});
    calls.push_back({std::move(invoked.mapped()), std::move(kept), reads});
    if (calls.size() > kMaxTraced) calls.pop_front();
  }
}

Clues Trace::lasting_faults() const {
  Clues all;
  for (const auto& [id, clue] : lasting_)
    all.push_back(clue);
  return all;
}

bool Trace::runs(NodeId node) const {
  const auto stops_it = [node](const auto& one) {
    const evidence::FaultStarted& fault = one.second;
    return (fault.fault == node::Pause::kName || !fault.process.empty()) &&
           std::ranges::contains(fault.targets, node);
  };
  return machines.contains(node) && machines.at(node).is_up &&
         std::ranges::none_of(in_force_, stops_it);
}

bool Trace::is_cut(NodeId a, NodeId b) const {
  const auto joins_them = [a, b](const proxy::Link& link) {
    return std::minmax({static_cast<std::uint64_t>(link.src),
                        static_cast<std::uint64_t>(link.dst)}) == std::minmax({a.value, b.value});
  };
  return std::ranges::any_of(in_force_, [&](const auto& one) {
    return std::ranges::any_of(one.second.cut(), joins_them);
  });
}

bool Trace::has_fault(NodeId node) const {
  return std::ranges::any_of(in_force_, [node](const auto& one) {
    return !one.second.rule && std::ranges::contains(one.second.targets, node);
  });
}

bool Trace::is_majority(const std::set<NodeId>& nodes, NodeId according_to) const {
  const std::vector<NodeId>& voters = machines.at(according_to).voters;
  const auto votes =
      std::ranges::count_if(voters, [&nodes](NodeId one) { return nodes.contains(one); });
  return 2 * votes > std::ssize(voters);
}

std::string Trace::absence_of(NodeId peer, NodeId node) const {
  if (!machines.contains(peer) || !machines.at(peer).is_up) return "down";
  if (!runs(peer)) return "paused";
  return is_cut(peer, node) ? "cut off" : "";
}

}  // namespace report::why
