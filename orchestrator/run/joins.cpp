// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/joins.h"

#include "orchestrator/run/run_context.h"

namespace run {

void Joins::ask(raft::NodeId node, const node::Join& join) {
  joiners_[node] = {join};
  run_due();
}

void Joins::withdraw(raft::NodeId node) {
  if (joiners_.erase(node) > 0 && run_.view().at(node).ready) run_.send(node, node::Join{});
}

void Joins::on_ready(raft::NodeId node) {
  const auto found = joiners_.find(node);
  if (found != joiners_.end() && found->second.has_turn && run_.view().at(node).ready)
    run_.send(node, found->second.join);
}

void Joins::run_due() {
  constexpr std::chrono::seconds kMaxTurn{5};
  const raft::Configuration& latest = run_.view().configuration();
  for (auto& [node, joiner] : joiners_) {
    const std::optional<node::Status>& status = run_.view().at(node).status;
    if (joiner.blocks_until <= run_.now() || (status && status->leader != raft::NodeId{}))
      joiner.blocks_until.reset();
    if (!latest.contains(node) || joiner.join.members == latest.members()) continue;
    joiner.join.members = latest.members();
    on_ready(node);
  }
  for (auto& [node, joiner] : joiners_) {
    if (joiner.has_turn || wake_at()) continue;
    joiner.has_turn = true;
    // A server that asks for its membership itself is not added yet, and its step waits for that.
    if (latest.contains(node)) joiner.blocks_until = run_.now() + kMaxTurn;
    on_ready(node);
  }
}

std::optional<raft::Time> Joins::wake_at() const {
  std::optional<raft::Time> next;
  for (const auto& [node, joiner] : joiners_)
    next = earlier(next, joiner.blocks_until);
  return next;
}

}  // namespace run
