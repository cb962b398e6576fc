// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/points/handler_points.h"

namespace checks {

void HandlerPoints::on_arrival(node::WireType type, std::uint64_t term, State shown,
                               PointCounts& reached) {
  if (shown != shown_) expected_ = shown_ = shown;
  const bool states_term = term > 0;
  const Cell* cell = states_term ? cell_of(type, term, expected_.role, expected_.term) : nullptr;
  if (cell == nullptr) return;
  ++reached[cell->point];
  const bool is_from_its_leader = cell->age == Age::same && node::WireMessage{type}.replicates();
  if (cell->age == Age::newer || is_from_its_leader) expected_ = {term, raft::Role::follower};
}

}  // namespace checks
