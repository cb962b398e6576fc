// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/record.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"

namespace workloads {
namespace {

bool has_same_request(const linearizability::Transaction::Step& a,
                      const linearizability::Transaction::Step& b) {
  return a.appends == b.appends && a.key == b.key && a.element == b.element;
}

void sort_events(Call& call) {
  using Type = node::WatchEvent::Type;
  std::vector<node::WatchEvent>& events = call.reply.events;
  for (node::WatchEvent& event : events)
    if (event.type == Type::deletion) event.value = value_of_delete(event.revision);
  if (!std::ranges::contains(events, Type::progress, &node::WatchEvent::type)) return;
  call.notified = events;
  std::erase_if(events, [](const node::WatchEvent& one) { return one.type == Type::progress; });
}

}  // namespace

std::string value_of_delete(std::int64_t revision) {
  return fmt::format("delete@{}", revision);
}

std::string Call::name() const {
  return evidence::request_name(client, number);
}

std::uint32_t Numbering::number_of(const std::string& text) {
  const auto [place, is_new] =
      numbers_.try_emplace(text, static_cast<std::uint32_t>(texts_.size()));
  if (is_new) texts_.push_back(text);
  return place->second;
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
  if (shape_of(call.op).has(node::sends::kElement))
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
    sort_events(call);
    if (call.reply.revision != 0) call.asked.value = value_of_delete(call.reply.revision);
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

void Recorder::on_fault(const evidence::FaultEvent& event) {
  record_.incidents.on_fault(event);
  if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail))
    record_.workload = started->workload;
  if (std::holds_alternative<evidence::Converged>(event.detail)) record_.converged = true;
}

void Recorder::on_node(const evidence::NodeEvent& event) {
  record_.incidents.on_node(event);
}

}  // namespace workloads
