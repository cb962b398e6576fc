// SPDX-License-Identifier: Apache-2.0
// How long a correct cluster may be without a leader.
#pragma once

#include "orchestrator/scenario/time_scale.h"

namespace run {

// One timeout until a node notices that there is no leader, and one for a split vote. A scenario
// that waits for a shorter time can't blame the cluster.
inline raft::Duration time_to_elect(const scenario::ClusterSpec& cluster) {
  return 2 * scenario::longest_election_timeout(cluster);
}

}  // namespace run
