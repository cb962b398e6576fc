// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/unclear_replies.h"

#include <algorithm>

namespace replay {

void UnclearReplies::on_fault(const evidence::FaultEvent& event) {
  const auto* line = std::get_if<evidence::RepliedUnclearly>(&event.detail);
  if (line == nullptr) return;
  auto shape = std::ranges::find(shapes_, line->reply, &Shape::reply);
  if (shape == shapes_.end()) shape = shapes_.insert(shape, {line->reply, 0, event.where});
  shape->count = line->count;
  shape->times.push_back(line->last_at);
}

void UnclearReplies::on_node(const evidence::NodeEvent& event) {
  const auto* wire = std::get_if<evidence::OnWire>(&event.detail);
  if (wire == nullptr || !wire->is_sent || wire->message.question.empty()) return;
  if (++between_peers_ == 1) first_question_ = wire->message.question;
}

// A line also stands for the replies of the second before it.
const UnclearReplies::Shape* UnclearReplies::possible_success(raft::Time from,
                                                              raft::Time to) const {
  const auto found = std::ranges::find_if(shapes_, [&](const Shape& shape) {
    const auto next = std::ranges::lower_bound(shape.times, from);
    return shape.reply.doubt != node::UnclearReply::Doubt::none && next != shape.times.end() &&
           *next - evidence::RepliedUnclearly::kInterval <= to;
  });
  return found == shapes_.end() ? nullptr : &*found;
}

}  // namespace replay
