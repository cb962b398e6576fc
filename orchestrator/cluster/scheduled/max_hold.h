// SPDX-License-Identifier: Apache-2.0
// How long the simulator may keep a ready thread of a server waiting. A hold that could cause a
// failure would be a fault, which only the scenario may inject.
#pragma once

#include "orchestrator/scenario/scenario.h"

namespace cluster {

raft::Duration max_hold_in(const scenario::Scenario& scenario, raft::Duration election_timeout);

}  // namespace cluster
