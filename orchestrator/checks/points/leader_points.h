// SPDX-License-Identifier: Apache-2.0
// The coverage points of a leader's commits, from the messages of one server.
//
// n1 leads n2 and n3 in term 4. It has committed entry 5, and has entry 6 of term 2 and 7 of
// term 4.
//
//   n2 acknowledges entry 6                              commit_partial_ack
//   n1's next append still has the commit index 5        commit_old_term
//   n2 acknowledges entry 7, and n1 announces it         commit_without_voter, since n3 lacks it
#pragma once

#include "orchestrator/catalog/points.h"
#include "orchestrator/replay/wire/wire_state.h"

namespace checks {

void count_leader_points(const replay::wire::Step& step, const replay::wire::WireState& wire,
                         PointCounts& reached);

}  // namespace checks
