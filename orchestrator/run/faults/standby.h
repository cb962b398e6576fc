// SPDX-License-Identifier: Apache-2.0
// Takes the place of a kill for a server without a disk, in a scenario that kills only to steer
// (scenario::stands_by_for_kills). The node is cut off and paused, and its connections are reset.
// So it is as silent as a dead one, but returns with its term, its vote and its log.
#pragma once

#include <optional>
#include <string>

#include "raft/types.h"

namespace run {

class RunContext;

// As after a kill, only a restart ends it, or `restart_after`.
void begin_standby(raft::NodeId node, std::optional<raft::Duration> restart_after,
                   RunContext& context);
void end_standby(raft::NodeId node, RunContext& context);
bool stands_by(raft::NodeId node, const RunContext& context);
bool is_of_standby(const std::string& fault_id);

}  // namespace run
