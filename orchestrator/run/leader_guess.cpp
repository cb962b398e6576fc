// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/leader_guess.h"

#include <algorithm>

namespace run {

LeaderGuess::LeaderGuess(raft::Duration interval)
    : interval_(std::max<raft::Duration>(interval, std::chrono::milliseconds(25))) {}

bool LeaderGuess::is_due(raft::Time now) {
  if (next_ && now < *next_) return false;
  next_ = now + interval_;
  return true;
}

std::vector<raft::NodeId> LeaderGuess::rank(const proxy::Sums& totals,
                                            std::vector<raft::NodeId> nodes) {
  Bytes sent;
  for (const proxy::LinkSum& link : totals.links) {
    if (link.dst != proxy::kClients)
      sent[raft::NodeId{static_cast<std::uint64_t>(link.src)}] += link.outcomes.sent.bytes;
  }
  Bytes& before = earlier_.front();
  std::ranges::stable_sort(nodes, std::greater(),
                           [&](raft::NodeId node) { return sent[node] - before[node]; });
  earlier_.push_back(std::move(sent));
  if (earlier_.size() > 2) earlier_.pop_front();
  return nodes;
}

}  // namespace run
