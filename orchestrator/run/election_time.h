// SPDX-License-Identifier: Apache-2.0
// How long a correct cluster may be without a leader.
#pragma once

#include <algorithm>

#include "orchestrator/scenario/scenario.h"

namespace run {

// One timeout until a node notices that there is no leader, and one for a split vote. A scenario
// that waits for a shorter time can't blame the cluster.
inline raft::Duration time_to_elect(const scenario::ClusterSpec& cluster) {
  raft::Duration longest = cluster.settings.raft.election_timeout_max;
  for (const auto& [node, settings] : cluster.node_settings)
    longest = std::max(longest, settings.raft.election_timeout_max);
  return 2 * longest;
}

}  // namespace run
