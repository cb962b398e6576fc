// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/workloads/queue/resizes.h"

#include <algorithm>
#include <utility>

#include "node/protocol/requests.h"

namespace workloads::queue {

void Resizes::note_change(Queue& queue, const evidence::Operation& event) {
  using Phase = evidence::Operation::Phase;
  if (event.phase == Phase::invoke) {
    const auto asked = node::request_fields(event.op, event.value);
    queue.is_being_resized = asked && node::resizes(asked->change);
    queue.is_being_deleted = asked && asked->change == node::QueueChange::remove;
    return;
  }
  const bool is_confirmed = event.phase == Phase::ok;
  if (queue.is_being_deleted && is_confirmed) queue.was_resized = false;
  if (queue.is_being_resized && event.phase != Phase::fail) {
    queue.was_resized = true;
    queue.may_resize_later = queue.may_resize_later || !is_confirmed;
  }
  queue.is_being_resized = queue.is_being_deleted = false;
}

void Resizes::on_operation(const evidence::Operation& event) {
  if (event.op != node::OpKind::administer) return;
  Queue& queue = queues_[event.key];
  note_change(queue, event);
  const bool is_resized = queue.is_being_resized || queue.was_resized || queue.may_resize_later;
  const bool is_noted = !queue.times.empty() && queue.times.back().to == raft::Time::max();
  if (is_resized && !is_noted) queue.times.push_back({event.at, raft::Time::max()});
  if (!is_resized && is_noted) queue.times.back().to = event.at;
}

bool Resizes::concern(const std::string& queue, replay::Interval time) const {
  const auto overlaps = [time](replay::Interval one) {
    return one.from <= time.to && time.from < one.to;
  };
  return std::ranges::any_of(queues_, [&](const auto& one) {
    return (queue.empty() || one.first == queue) && std::ranges::any_of(one.second.times, overlaps);
  });
}

}  // namespace workloads::queue
