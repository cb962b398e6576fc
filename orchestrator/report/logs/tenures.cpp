// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/tenures.h"

#include <algorithm>
#include <variant>

#include <fmt/format.h>

#include "orchestrator/report/logs/story.h"
#include "orchestrator/report/sentence.h"
#include "proxy/wire/seconds.h"

namespace report {
namespace {

constexpr std::string_view kReplaced = "replaced";
constexpr std::string_view kSteppedDown = "stepped_down";
constexpr std::string_view kMaintained = "maintained";

std::string end_sentence(const Tenure& tenure) {
  if (tenure.end == kSteppedDown) return "It stepped down.";
  if (tenure.end == kMaintained) return "An action stopped it, or made it step down.";
  if (tenure.end == "exited") return "Its process ended by itself.";
  if (tenure.end == "terminated") return "Its process exited.";
  if (tenure.end == "power_lost") return "It lost power.";
  if (tenure.end != kReplaced) return "It was killed.";
  const std::string text = fmt::format("Then {} took over", node::node_name(tenure.successor));
  if (!tenure.noticed_at) return text + '.';
  return fmt::format("{}, and {} was seen to have stopped leading at {}.", text,
                     node::node_name(tenure.node), clock_text(*tenure.noticed_at));
}

}  // namespace

std::string Tenure::circumstances() const {
  std::string text;
  for (const Fault& fault : faults)
    text += fmt::format(" In force since {}: {}.", clock_text(fault.at), fault.text);
  if (transfer_to == raft::NodeId{}) return text;
  return text + fmt::format(" At {} it sent TimeoutNow to {}, to transfer the leadership.",
                            clock_text(transfer_at), node::node_name(transfer_to));
}

std::string Tenure::text() const {
  const std::string led = fmt::format(
      "{} {}{}", node::node_name(node), source == "poll" ? "was polled as the leader" : "led",
      term == raft::Term{} ? ""
                           : fmt::format("{} term {}", source == "poll" ? " of" : "", term.value));
  if (!to) return led + " until the end.";
  const std::string signal =
      terminated_at ? fmt::format("It got SIGTERM at {}. ", clock_text(*terminated_at)) : "";
  // A server sends no message when it steps down.
  const bool is_bound =
      source != "log" && (end == kReplaced || end == kSteppedDown || end == kMaintained);
  return fmt::format("{} until {}{}. {}{}{}", led, clock_text(*to),
                     is_bound ? " at the latest" : "", signal, end_sentence(*this),
                     circumstances());
}

void Tenure::add_fields(proxy::JsonLine& json) const {
  json.field("node", node::node_name(node));
  if (term != raft::Term{}) json.field("term", term.value);
  json.field("from", squall::in_seconds(from)).field("source", source);
  json.field("file", evidence::file_name(where.file)).field("line", where.line);
  if (!to) return;
  json.field("to", squall::in_seconds(*to)).field("end", end);
  if (successor != raft::NodeId{}) json.field("successor", node::node_name(successor));
  if (noticed_at) json.field("noticed_at", squall::in_seconds(*noticed_at));
  if (terminated_at) json.field("terminated_at", squall::in_seconds(*terminated_at));
  if (transfer_to != raft::NodeId{}) {
    json.field("transfer_to", node::node_name(transfer_to));
    json.field("transfer_at", squall::in_seconds(transfer_at));
  }
  json.begin_array("faults");
  for (const Fault& fault : faults) {
    json.begin_object().field("fault", fault.text);
    json.field("at", squall::in_seconds(fault.at)).end_object();
  }
  json.end_array();
}

void Tenures::on_event(const LogEvent& event, raft::Duration at) {
  if (is_over_) return;  // the shutdown ends no tenure
  const WireRoles::Told told = roles_.on_event(event);
  if (const auto* fault = std::get_if<const evidence::FaultEvent*>(&event)) on_fault(**fault, at);
  if (const auto* own = std::get_if<const evidence::NodeEvent*>(&told.event)) on_node(**own, at);
  if (told.change != nullptr) on_node(*told.change, at);
}

void Tenures::on_fault(const evidence::FaultEvent& event, raft::Duration at) {
  if (const auto* run = std::get_if<evidence::RunStarted>(&event.detail)) {
    is_polled_ = (run->offers() & evidence::offer::kRoles) == 0;
  } else if (const auto* started = std::get_if<evidence::FaultStarted>(&event.detail)) {
    if (started->traits().lasts())
      active_[started->id] = {{at, sentence(event)},
                              victims_.of(event),
                              started->fault == evidence::FaultStarted::kMaintenance};
  } else if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
    active_.erase(ended->id);
  } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail)) {
    // After SIGTERM it still leads, and may hand over.
    if (killed->how == node::ProcessEnd::terminated) {
      terminated_at_.emplace(killed->node, at);
    } else {
      end(killed->node, squall::json_value(killed->how), at);
    }
  } else if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail)) {
    const bool was_terminated = terminated_at_.contains(exited->node);
    end(exited->node, was_terminated ? "terminated" : exited->expected ? "killed" : "exited", at);
    terminated_at_.erase(exited->node);
  } else if (std::holds_alternative<evidence::RunEnded>(event.detail)) {
    is_over_ = true;
  }
  victims_.on_fault(event);
}

void Tenures::on_node(const evidence::NodeEvent& event, raft::Duration at) {
  if (const auto* changed = std::get_if<evidence::RoleChanged>(&event.detail))
    return on_role(event, changed->reason, at);
  const auto* transfer = std::get_if<evidence::Transfer>(&event.detail);
  const auto* wire = std::get_if<evidence::OnWire>(&event.detail);
  raft::NodeId target;
  if (transfer && transfer->phase == evidence::Transfer::Phase::sent_timeout_now)
    target = transfer->target;
  if (wire && wire->is_sent && wire->message.type == node::WireType::timeout_now &&
      wire->message.group.empty())
    target = wire->peer;
  if (target == raft::NodeId{} || !believers_.contains(event.node)) return;
  Tenure& tenure = all_[believers_.at(event.node)];
  if (tenure.to) return;
  tenure.transfer_to = target;
  tenure.transfer_at = at;
}

void Tenures::on_role(const evidence::NodeEvent& event, std::string_view reason,
                      raft::Duration at) {
  if (reason == "unanswered" || reason == "answered") return;  // only its driver has changed
  const bool is_of_wire = reason == kShownOnWire || reason == kWonOnWire;
  const bool is_poll = is_polled_ && !is_of_wire;
  has_roles_on_wire_ = has_roles_on_wire_ || is_of_wire;
  const bool has_term = event.term != raft::Term{};
  if (const auto own = believers_.find(event.node); own != believers_.end()) {
    const raft::Term term = all_[own->second].term;
    const bool is_outdated = has_term && event.term < term;
    const bool still_leads = event.role == raft::Role::leader && (!has_term || event.term == term);
    if (is_outdated || still_leads) return;
    // An action may end the server's process, and the log has no line for that.
    const bool is_maintained = std::ranges::any_of(active_, [&event](const auto& one) {
      return one.second.is_action && one.second.victims.contains(event.node);
    });
    end(event.node, is_poll && is_maintained ? kMaintained : kSteppedDown, at);
  }
  if (event.role != raft::Role::leader || reason == kShownOnWire) return;
  const raft::Term highest = all_.empty() ? raft::Term{} : all_.back().term;
  if (is_poll && has_roles_on_wire_ && event.term <= highest) return;
  begin({.node = event.node,
         .term = event.term,
         .from = at,
         .source = is_poll      ? "poll"
                   : is_of_wire ? "wire"
                                : "log",
         .where = event.where});
}

// Votes may arrive so late that a leader begins after the leader of a later term.
void Tenures::begin(const Tenure& tenure) {
  for (const auto& [node, index] : believers_) {
    Tenure& other = all_[index];
    if (other.to || (other.term >= tenure.term && tenure.term != raft::Term{})) continue;
    close(other, kReplaced, tenure.from);
    other.successor = tenure.node;
  }
  believers_[tenure.node] = all_.size();
  all_.push_back(tenure);
}

void Tenures::end(raft::NodeId node, std::string_view how, raft::Duration at) {
  const auto own = believers_.extract(node);
  if (!own) return;
  Tenure& tenure = all_[own.mapped()];
  if (tenure.to) {
    tenure.noticed_at = at;
  } else {
    close(tenure, how, at);
  }
}

void Tenures::close(Tenure& tenure, std::string_view how, raft::Duration at) const {
  // A transfer takes a round trip. An older attempt has failed.
  constexpr std::chrono::seconds kMaxTransfer{1};
  tenure.to = at;
  tenure.end = how;
  if (at - tenure.transfer_at > kMaxTransfer) tenure.transfer_to = {};
  for (const auto& [id, active] : active_)
    if (active.victims.contains(tenure.node)) tenure.faults.push_back(active.fault);
  if (const auto signal = terminated_at_.find(tenure.node); signal != terminated_at_.end())
    tenure.terminated_at = signal->second;
  std::ranges::stable_sort(tenure.faults, {}, &Tenure::Fault::at);
}

}  // namespace report
