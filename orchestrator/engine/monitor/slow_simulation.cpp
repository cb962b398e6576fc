// SPDX-License-Identifier: Apache-2.0
// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/monitor/slow_simulation.h"

#include <fmt/format.h>

#include "node/protocol/protocol.h"
#include "proxy/wire/seconds.h"

namespace engine {

bool SlowSimulation::is_due(raft::Duration real, raft::Duration simulated) {
  constexpr int kSlowdown = 10;
  if (real < next_) return false;
  next_ = 2 * real;
  return real > kSlowdown * simulated;
}

std::string SlowSimulation::text(raft::Duration real, raft::Duration simulated,
                                 const std::vector<raft::NodeId>& flooding) {
  std::string text = fmt::format("The simulation is slow: {:.2f} s of virtual time in {:.0f} s.",
                                 squall::in_seconds(simulated), squall::in_seconds(real));
  for (const raft::NodeId node : flooding)
    text += fmt::format(" {} floods its output.", node::node_name(node));
  return text;
}

}  // namespace engine
