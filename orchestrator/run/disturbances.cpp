// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/disturbances.h"

#include "orchestrator/replay/incidents.h"

namespace run {

void Disturbances::on_event(const RunEvent& event, raft::Time now) {
  if (const auto* fault = get_event<FaultStarted>(event)) {
    if (replay::is_negligible(*fault)) return;
    if (fault->traits().lasts()) in_force_.insert(fault->id);
    latest_ = now;
  } else if (const auto* ended = get_event<FaultEnded>(event)) {
    if (in_force_.erase(ended->id) > 0) latest_ = now;
  } else if (const auto* killed = get_event<NodeKilled>(event)) {
    has_power_loss_ = has_power_loss_ || killed->how == node::ProcessEnd::power_lost;
    latest_ = now;
  } else if (const auto* step = get_event<StepFired>(event); step && step->moves_leader) {
    latest_ = now;
  }
}

}  // namespace run
