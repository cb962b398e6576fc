// SPDX-License-Identifier: Apache-2.0
// How the step `elect` makes one node win.
#pragma once

#include "orchestrator/run/steps/running_step.h"

namespace run {

// A scenario cannot give an id with a dot.
inline constexpr const char* kElectFault = "elect.others";

// Freezes the timers of all other nodes, under the id kElectFault.
void freeze_rivals(raft::NodeId node, RunContext& context);

bool could_win(raft::NodeId node, const ClusterView& view);

// For an unmodified server.
Running begin_server_election(const scenario::ElectStep& step, raft::NodeId node,
                              RunContext& context);

}  // namespace run
