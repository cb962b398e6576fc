// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/unclear_replies.h"

#include <algorithm>

namespace replay {
namespace {

constexpr std::size_t kMaxFollowed = 20'000;  // writes

}  // namespace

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
  if (wire == nullptr || !wire->is_sent) return;
  for (const node::WireEntry& entry : wire->message.entries) {
    if (!entry.write.empty() && appended_.size() < kMaxFollowed)
      appended_.insert(std::hash<std::string>()(entry.write));
  }
  if (wire->message.question.empty()) return;
  if (++between_peers_ == 1) first_question_ = wire->message.question;
}

void UnclearReplies::on_operation(const evidence::Operation& operation) {
  using Phase = evidence::Operation::Phase;
  if (operation.op != node::OpKind::put && operation.op != node::OpKind::cas) return;
  if (operation.phase == Phase::invoke) {
    open_writes_[operation.client] = node::write_named_in(operation.value);
  } else if (const auto open = open_writes_.extract(operation.client)) {
    if (operation.phase == Phase::info && !open.mapped().empty() &&
        indeterminate_writes_.size() < kMaxFollowed)
      indeterminate_writes_.emplace(operation.at, open.mapped());
  }
}

UnclearReplies::Fates UnclearReplies::fates_of(const Shape& shape) const {
  Fates fates;
  for (const raft::Time at : shape.times) {
    const auto write = indeterminate_writes_.find(at);
    if (write == indeterminate_writes_.end()) continue;
    if (appended_.contains(std::hash<std::string>()(write->second))) {
      ++fates.appended;
    } else if (!appended_.empty() && appended_.size() < kMaxFollowed) {
      ++fates.unseen;
    }
  }
  return fates;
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
