// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/steps/catching_up.h"

#include <algorithm>

namespace run {
namespace {

// A new leader or a late chunk makes a transfer begin again, but not so often.
constexpr unsigned kEndlessRestarts = 3;

raft::Index applied_by_all(const ClusterView& view) {
  std::optional<raft::Index> lowest;
  for (const raft::NodeId member : view.configuration().members()) {
    if (view.is_given_up(member)) continue;
    lowest = std::min(lowest.value_or(view.at(member).applied), view.at(member).applied);
  }
  return lowest.value_or(raft::Index{});
}

std::uint64_t parts_of_snapshots(const proxy::Sums& sums) {
  std::uint64_t parts = 0;
  for (const proxy::TypeSum& sum : sums.types) {
    const bool is_part =
        sum.type == proxy::MessageType::install_snapshot && sum.kind != proxy::MessageKind::reply;
    if (is_part) parts += sum.outcomes.delivered.messages;
  }
  return parts;
}

}  // namespace

void CatchingUp::look_at_leader(const RunContext& context) {
  const std::optional<raft::NodeId> leader = context.view().leader();
  if (context.now() < from_ || !leader) return;
  const node::Status& status = *context.view().at(*leader).status;
  if (!committed_) committed_ = status.commit_index;
  has_backlog_ = *committed_ < status.commit_index && status.commit_index.next() < status.log_index;
}

bool CatchingUp::seen() const {
  if (has_backlog_ || (first_ && last_.applied != first_->applied)) return true;
  if (counts_deliveries_) return first_ && last_.parts_of_snapshots != first_->parts_of_snapshots;
  return std::ranges::any_of(receivers_, [](const auto& receiver) {
    return receiver.second.has_gained && receiver.second.restarts < kEndlessRestarts;
  });
}

void CatchingUp::look_at_receivers(const ClusterView& view) {
  for (const raft::NodeId member : view.configuration().members()) {
    const std::optional<node::Status>& answer = view.at(member).answer;
    if (!answer) continue;
    counts_deliveries_ = counts_deliveries_ || !answer->received_bytes;
    const std::uint64_t bytes = answer->received_bytes.value_or(0);
    Receiver& receiver = receivers_.try_emplace(member, Receiver{bytes}).first->second;
    receiver.has_gained = receiver.has_gained || bytes > receiver.bytes;
    if (bytes < receiver.bytes) ++receiver.restarts;
    receiver.bytes = bytes;
  }
}

void CatchingUp::look(RunContext& context) {
  if (context.now() < from_) return;
  look_at_receivers(context.view());
  if (const auto& totals = context.view().network_totals(); totals && next_question_ > from_) {
    last_ = {applied_by_all(context.view()), parts_of_snapshots(*totals)};
    if (!first_) first_ = last_;
  }
  if (context.now() < next_question_) return;
  context.request_network_totals();
  next_question_ = context.now() + kInterval;
}

}  // namespace run
