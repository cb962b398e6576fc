// SPDX-License-Identifier: Apache-2.0
// Resolves targets to nodes at the moment when a step starts.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "orchestrator/run/view.h"
#include "raft/random.h"

namespace run {

// The nodes that earlier steps resolved to, by step id.
using Remembered = std::map<std::string, std::vector<raft::NodeId>>;

// True for the targets that cannot be resolved while no leader is known.
bool needs_leader(const scenario::Target& target);
// Whether the target names a queue or a group of which no single connected node is the leader.
bool lacks_group_leader(const scenario::Target& target, const ClusterView& view);

// Returns nodes in ascending order without duplicates. The result is empty if no leader is known,
// or if the step that the target refers to resolved to no node.
std::vector<raft::NodeId> resolve(const scenario::Target& target, const ClusterView& view,
                                  const Remembered& remembered, raft::Random& random);

}  // namespace run
