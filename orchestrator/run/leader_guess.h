// SPDX-License-Identifier: Apache-2.0
// Guesses the leader of a kind that reports no roles. A leader sends entries and heartbeats to all
// other nodes, and gets short replies, so it is the node that sends the most bytes. The guess only
// targets faults; no verdict depends on it.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "proxy/sums.h"
#include "raft/types.h"

namespace run {

class LeaderGuess {
 public:
  // It wants the proxy's totals once in each interval.
  explicit LeaderGuess(raft::Duration interval);

  // True once in each interval.
  bool is_due(raft::Time now);
  std::optional<raft::Time> wake_at() const { return next_; }
  // The nodes by the bytes that they sent to one another in the last two intervals, in descending
  // order.
  std::vector<raft::NodeId> rank(const proxy::Sums& totals, std::vector<raft::NodeId> nodes);

 private:
  using Bytes = std::map<raft::NodeId, std::uint64_t>;

  raft::Duration interval_;
  std::optional<raft::Time> next_;
  std::deque<Bytes> earlier_{Bytes{}};
};

}  // namespace run
