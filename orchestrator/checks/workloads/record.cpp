// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/workloads/record.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"

namespace checks::workloads {
namespace {

// squall learns of a failover only when it next asks who leads.
constexpr raft::Duration kLateNews = std::chrono::seconds(2);
// A deposed leader of a system that replicates in the background may take writes until a monitor
// finds it. Redis Sentinel needs up to 20 seconds for that.
constexpr raft::Duration kDeposedLeader = std::chrono::seconds(30);

bool has_same_request(const linearizability::Transaction::Step& a,
                      const linearizability::Transaction::Step& b) {
  return a.appends == b.appends && a.key == b.key && a.element == b.element;
}

}  // namespace

std::string Call::name() const {
  return evidence::request_name(client, number);
}

std::uint32_t Numbering::number_of(const std::string& text) {
  const auto [place, is_new] =
      numbers_.try_emplace(text, static_cast<std::uint32_t>(texts_.size()));
  if (is_new) texts_.push_back(text);
  return place->second;
}

std::string Record::clock(raft::Time at, int digits) const {
  return fmt::format("{:.{}f} s", std::chrono::duration<double>(at - excuses.start()).count(),
                     digits);
}

raft::Time Record::calm_since(raft::Time at) const {
  raft::Time since = excuses.start();
  for (const Spell& spell : spells) {
    if (spell.disturbs && spell.from <= at) since = std::max(since, std::min(spell.to, at));
  }
  return since;
}

raft::Duration Record::allowance_for_stalls(raft::Time from, raft::Time to) const {
  raft::Duration most{};
  for (const auto& [file, of_process] : stalls) {
    raft::Duration lost{};
    for (const Stall& stall : of_process) {
      const raft::Duration late{stall.how.late_us};
      const raft::Time began = stall.until - std::max(late, raft::Duration{stall.how.span_us});
      const raft::Duration within = std::min(to, stall.until) - std::max(from, began);
      lost += std::max(raft::Duration{}, std::min(within, late));
    }
    most = std::max(most, lost);
  }
  return 2 * most;
}

raft::Time earliest_effect(const Excuses::Excuse& excuse) {
  return excuse.where.file >= evidence::Where::kNodes ? excuse.at - kLateNews : excuse.at;
}

const Excuses::Excuse* Record::excuse_before(raft::Time seen) const {
  for (const Excuses::Excuse& excuse : excuses.all()) {
    if (earliest_effect(excuse) <= seen) return &excuse;
  }
  return nullptr;
}

const Excuses::Excuse* Record::excuse_for_loss(raft::Time written, raft::Time missed) const {
  const raft::Duration settling =
      10 * election_timeout + (promises().survives_failover ? kLateNews : kDeposedLeader);
  // The event that is closest to the write tells the reader most.
  const Excuses::Excuse* closest = nullptr;
  for (const Excuses::Excuse& excuse : excuses.all()) {
    if (earliest_effect(excuse) > missed) continue;
    if (closest == nullptr || (closest->at < written && excuse.at > closest->at)) closest = &excuse;
  }
  if (closest == nullptr) return nullptr;
  const bool is_long_over = std::max(closest->at, calm_since(missed)) + settling < written;
  return is_long_over ? nullptr : closest;
}

void Recorder::on_operation(const evidence::Operation& event) {
  if (event.phase == evidence::Operation::Phase::invoke) return invoke(event);
  const auto open = open_calls_.find(event.client);
  if (open == open_calls_.end()) return;
  Call& call = record_.calls[open->second];
  open_calls_.erase(open);
  if (call.number == event.request && call.op == event.op) complete(event, call);
}

void Recorder::invoke(const evidence::Operation& event) {
  const Moment now{event.at, event.where.line};
  Call call{event.op, event.client, event.request, event.key, now, now};
  open_calls_.erase(event.client);
  if (node::is_of_register(event.op)) {
    call.asked.value = event.value;
  } else if (auto asked = node::request_fields(event.op, event.value)) {
    call.asked = *std::move(asked);
  } else {
    return note_unreadable(call, "request", asked.error());
  }
  if (call.op == node::OpKind::add)
    call.elements = {record_.elements.number_of(call.asked.element)};
  call.steps = numbered(std::exchange(call.asked.txn, {}), false);
  open_calls_[event.client] = record_.calls.size();
  record_.calls.push_back(std::move(call));
}

void Recorder::complete(const evidence::Operation& event, Call& call) {
  call.ended = {event.at, event.where.line};
  call.node = event.node;
  if (event.phase == Call::Outcome::ok && !node::is_of_register(call.op)) {
    auto reply = node::reply_fields(call.op, event.value);
    if (!reply) return note_unreadable(call, "reply", reply.error());
    call.reply = *std::move(reply);
    auto steps = numbered(std::exchange(call.reply.txn, {}), true);
    if (!std::ranges::equal(steps, call.steps, has_same_request))
      return note_unreadable(call, "reply", "has other steps than the request");
    call.steps = std::move(steps);
    for (const std::string& element : std::exchange(call.reply.elements, {}))
      call.elements.push_back(record_.elements.number_of(element));
  }
  call.outcome = event.phase;
  call.refused = call.failed() && event.error == node::ClientError::mismatch;
}

void Recorder::note_unreadable(const Call& call, std::string_view part, std::string_view problem) {
  if (record_.unreadable.empty())
    record_.unreadable = fmt::format("the {} of {} {}", part, call.name(), problem);
}

std::vector<linearizability::Transaction::Step> Recorder::numbered(
    const std::vector<node::TxnStep>& steps, bool answered) {
  std::vector<linearizability::Transaction::Step> all;
  for (const node::TxnStep& step : steps) {
    linearizability::Transaction::Step& one = all.emplace_back();
    one.appends = step.appends;
    one.answered = answered && !step.appends;
    one.key = record_.keys.number_of(step.key);
    if (step.appends) one.element = record_.elements.number_of(step.element);
    for (const std::string& element : step.list)
      one.list.push_back(record_.elements.number_of(element));
  }
  return all;
}

template <class Event>
void Recorder::note_stall(const Event& event) {
  if (const auto* stalled = std::get_if<evidence::Stalled>(&event.detail))
    record_.stalls[event.where.file].push_back({event.at, *stalled});
}

void Recorder::on_fault(const evidence::FaultEvent& event) {
  record_.excuses.on_fault(event);
  note_stall(event);
  const auto& detail = event.detail;
  if (const auto* started = std::get_if<evidence::RunStarted>(&detail)) {
    record_.workload = started->workload;
  } else if (const auto* fault = std::get_if<evidence::FaultStarted>(&detail)) {
    begin_fault(*fault, event.at);
  } else if (const auto* healed = std::get_if<evidence::FaultEnded>(&detail)) {
    end_spell("fault " + healed->id, event.at);
  } else if (const auto* killed = std::get_if<evidence::NodeKilled>(&detail)) {
    begin_spell(node::node_name(killed->node), {event.at});
  } else if (const auto* exited = std::get_if<evidence::NodeExited>(&detail)) {
    begin_spell(node::node_name(exited->node), {event.at});
  } else if (const auto* disk = std::get_if<evidence::DiskEvent>(&detail)) {
    // A server may refuse writes after an error of its disk, until it is restarted.
    const node::DiskEffect effect = disk->report.effect;
    if (effect == node::DiskEffect::failed || effect == node::DiskEffect::full)
      begin_spell(node::node_name(disk->node), {event.at});
  } else if (const auto* ready = std::get_if<evidence::NodeReady>(&detail)) {
    end_spell(node::node_name(ready->node), event.at);
  } else if (std::holds_alternative<evidence::Converged>(detail)) {
    record_.converged = true;
  }
}

void Recorder::begin_fault(const evidence::FaultStarted& fault, raft::Time at) {
  Spell spell{at};
  spell.fault = fault.fault;
  if (!fault.rule && !fault.targets.empty())
    spell.fault += " of " + evidence::names_of_nodes(fault.targets);
  // No server can measure a time with a wrong monotonic clock. A jump of the wall clock excuses
  // nothing.
  if (const auto* clock = fault.machine ? std::get_if<node::SetClock>(&*fault.machine) : nullptr) {
    spell.disturbs = clock->rate < squall::Rate{};
    spell.hastens_time = clock->rate > squall::Rate{} || clock->skew.count() != 0;
  }
  const std::string name = "fault " + fault.id;
  end_spell(name, at);
  begin_spell(name, std::move(spell));
  if (!fault.traits().lasts()) end_spell(name, at);
}

void Recorder::begin_spell(const std::string& name, Spell spell) {
  if (open_spells_.try_emplace(name, record_.spells.size()).second)
    record_.spells.push_back(std::move(spell));
}

void Recorder::end_spell(const std::string& name, raft::Time at) {
  const auto open = open_spells_.find(name);
  if (open == open_spells_.end()) return;
  record_.spells[open->second].to = at;
  open_spells_.erase(open);
}

void Recorder::on_node(const evidence::NodeEvent& event) {
  record_.excuses.on_node(event);
  note_stall(event);
  if (const auto* started = std::get_if<evidence::Started>(&event.detail))
    record_.election_timeout = std::max(record_.election_timeout, started->election_timeout_max);
  if (std::holds_alternative<evidence::RoleChanged>(event.detail) &&
      event.role == raft::Role::leader) {
    record_.spells.push_back({event.at, event.at});
  }
}

void Recorder::on_network(const evidence::NetworkEvent& event) {
  note_stall(event);
}

}  // namespace checks::workloads
