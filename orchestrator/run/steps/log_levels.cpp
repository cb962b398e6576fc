// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/steps/log_levels.h"

#include <algorithm>
#include <utility>

namespace run {

bool LogLevels::on_answers(const std::map<raft::NodeId, node::LogProgress>& answers) {
  node::LogProgress leader;
  bool shows_acks = false;  // an external decoder may omit them
  for (const auto& [node, progress] : answers) {
    if (progress.led_term > leader.led_term) leader = progress;
    shows_acks = shows_acks || progress.has_acknowledged;
  }
  if (leader.led_term > 0) target_ = std::min(target_, leader.held);
  behind_.clear();
  if (!shows_acks || target_ == UINT64_MAX) return false;
  bool has_gained = false;
  for (const auto& [node, progress] : answers) {
    if (progress.held >= target_) continue;
    behind_[node] = progress.held;
    has_gained = std::exchange(gains_[node], progress.gains) != progress.gains || has_gained;
  }
  return has_gained;
}

}  // namespace run
