// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/queue/history.h"

#include <algorithm>

namespace workloads::queue {
namespace {

// An ack is for messages of its client's previous call.
void add_ack(QueueHistory& queue, const Call& ack, const Call& fetch) {
  for (const node::QueueDelivery& one : fetch.reply.messages) {
    if (!std::ranges::contains(ack.asked.receipts, one.receipt)) continue;
    queue.messages[one.value].acks.push_back(&ack);
    if (one.position != 0) queue.acks_by_position.emplace(one.position, &ack);
  }
}

std::uint32_t end_of(const Observation& observation) {
  return observation.call->ended.line;
}

// AMQP's purge spares the messages that await an ack.
bool may_be_spared(const Message& message, const Call& change, const Call* unanswered_fetch) {
  if (change.asked.change != node::QueueChange::purge) return false;
  const bool may_be_held =
      unanswered_fetch != nullptr && !change.precedes(*unanswered_fetch) &&
      std::ranges::none_of(message.deliveries, &Observation::is_first_delivery);
  return may_be_held || std::ranges::any_of(message.deliveries, [&change](const Observation& one) {
           return !change.precedes(*one.call);
         });
}

}  // namespace

std::vector<Observation> Message::observations() const {
  std::vector<Observation> all = deliveries;
  if (publish != nullptr && publish->ok()) all.push_back({publish, publish->reply.position});
  std::ranges::stable_sort(all, {}, end_of);
  return all;
}

bool QueueHistory::may_have_removed(const Message& message) const {
  return std::ranges::any_of(changes, [&](const Call* change) {
    return !change->precedes(*message.publish) &&
           (empties(change->asked.change) || message.position < change->asked.position);
  });
}

// A queue that was created again uses its positions again, so a late ack may hit another message.
bool QueueHistory::may_have_acknowledged(const Message& message) const {
  const auto [first, last] = acks_by_position.equal_range(message.position);
  return !message.acks.empty() ||
         (generation_of(message) != 0U && std::any_of(first, last, [&](const auto& ack) {
            return !ack.second->precedes(*message.publish) || !ack.second->reply.confirmed;
          }));
}

const Call* QueueHistory::removal_before(const Message& message, const Call& fetch) const {
  const auto found = std::ranges::find_if(changes, [&](const Call* change) {
    const bool is_trimmed = message.position != 0 && message.position < change->asked.position;
    return message.known.call->precedes(*change) && change->precedes(fetch) &&
           (empties(change->asked.change) || is_trimmed) &&
           !may_be_spared(message, *change, first_unanswered_fetch);
  });
  return found == changes.end() ? nullptr : *found;
}

std::optional<std::size_t> QueueHistory::generation_of(const Message& message) const {
  std::size_t generation = 0;
  for (const Call* change : changes) {
    if (change->asked.change != node::QueueChange::remove || message.known.call->precedes(*change))
      continue;
    if (!change->precedes(*message.publish)) return std::nullopt;
    ++generation;
  }
  return generation;
}

bool QueueHistory::was_resized() const {
  return std::ranges::any_of(changes,
                             [](const Call* change) { return resizes(change->asked.change); });
}

const Call* QueueHistory::last_resize() const {
  const Call* last = nullptr;
  for (const Call* change : changes) {
    if (resizes(change->asked.change) && !change->ok()) return nullptr;
    if (resizes(change->asked.change)) last = change;
    if (change->asked.change == node::QueueChange::remove) last = nullptr;
  }
  return last;
}

std::map<std::string, QueueHistory> queues_in(const Record& record) {
  using node::OpKind;
  std::map<std::string, QueueHistory> queues;
  std::map<std::string, const Call*> last_fetches;  // by client
  for (const Call& call : record.calls) {
    if (!is_of_queue(call.op)) continue;
    QueueHistory& queue = queues[call.key];
    if (call.op == OpKind::publish) queue.messages[call.asked.id].publish = &call;
    if (call.op == OpKind::fetch) last_fetches[call.client] = &call;
    if (call.op == OpKind::fetch && call.is_final()) queue.final_fetches.push_back(&call);
    if (call.failed()) continue;
    if (call.op == OpKind::fetch && !call.ok() && queue.first_unanswered_fetch == nullptr)
      queue.first_unanswered_fetch = &call;
    if (call.op == OpKind::administer) queue.changes.push_back(&call);
    if (call.op == OpKind::inspect_queue && call.ok()) queue.inspections.push_back(&call);
    if (call.op == OpKind::ack && last_fetches.contains(call.client))
      add_ack(queue, call, *last_fetches.at(call.client));
    for (const node::QueueDelivery& one : call.reply.messages)
      queue.messages[one.value].deliveries.push_back(
          {&call, one.position, one.is_first, one.padding});
  }
  for (auto& [name, queue] : queues) {
    queue.name = name;
    for (auto& [id, message] : queue.messages) {
      message.id = id;
      std::ranges::stable_sort(message.deliveries, {}, end_of);
      for (const Observation& observation : message.observations()) {
        if (message.known.call == nullptr) message.known = observation;
        if (message.position == 0) message.position = observation.position;
      }
    }
  }
  return queues;
}

}  // namespace workloads::queue
