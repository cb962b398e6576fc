// SPDX-License-Identifier: Apache-2.0
// The coverage points of a leader's commits, from the messages of one server.
#pragma once

#include "orchestrator/policy/points.h"
#include "orchestrator/replay/wire/wire_state.h"

namespace checks {

void count_leader_points(const replay::wire::Step& step, const replay::wire::WireState& wire,
                         PointCounts& reached);

}  // namespace checks
