// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/liveness/blocked_leaders.h"

#include <algorithm>

namespace checks {

void BlockedLeaders::on_fault(const evidence::FaultEvent& event) {
  if (const auto* started = std::get_if<evidence::FaultStarted>(&event.detail)) {
    if (started->traits().holds_up() && !started->traits().touches_disk())
      faults_.push_back({started->id, started->targets, event.at});
  } else if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
    for (Fault& fault : faults_) {
      if (fault.id == ended->id) fault.to = std::min(fault.to, event.at);
    }
  }
}

// A block ends with the last line of its process that shows it.
void BlockedLeaders::on_node(const evidence::NodeEvent& event) {
  constexpr raft::Duration kMinBlockTime{500'000};  // no timeout is shorter
  const bool leads = event.role == raft::Role::leader;
  const auto open = open_.find(event.node);
  if (open == open_.end()) {
    const auto* commit = std::get_if<evidence::CommitAdvanced>(&event.detail);
    if (commit != nullptr && leads)
      open_[event.node] = {.leader = event.node,
                           .index = commit->commit_index,
                           .from = event.at,
                           .to = event.at,
                           .where = event.where};
    return;
  }
  Block& block = open->second;
  if (!std::holds_alternative<evidence::Started>(event.detail)) block.to = event.at;
  const bool makes_progress = std::holds_alternative<evidence::Applied>(event.detail) ||
                              std::holds_alternative<evidence::Persisted>(event.detail);
  if (leads && !makes_progress) return;
  if (block.to - block.from >= kMinBlockTime) blocks_.push_back(block);
  open_.erase(open);
}

std::optional<BlockedLeaders::Block> BlockedLeaders::longer_than(raft::Duration limit) const {
  std::vector<Block> all = blocks_;
  for (const auto& [node, block] : open_)
    all.push_back(block);
  for (const Block& block : all) {
    const auto excuses = [&block](const Fault& fault) {
      return std::ranges::contains(fault.nodes, block.leader) && fault.from <= block.to &&
             fault.to >= block.from;
    };
    if (block.to - block.from >= limit && std::ranges::none_of(faults_, excuses)) return block;
  }
  return std::nullopt;
}

}  // namespace checks
