// SPDX-License-Identifier: Apache-2.0
// squall freezes the timers of a server by slowing its clock. That also slows a timer on which a
// follower answers its leader, so a limit on time that only this wait has broken proves nothing.
//
// For example, 20 writes take 997 ms under a limit of 600 ms. If frozen followers have held their
// answers for 990 ms of those, the result is unknown. If they have for 100 ms, the limit fails.
#pragma once

#include <string>

#include <fmt/format.h>

#include "orchestrator/run/conditions/measurements.h"

namespace run {

// `held` is ClusterView::held_since() for the time that the limit is about.
inline std::string with_frozen_timers(const std::string& observed, raft::Duration held) {
  return fmt::format("{}, but followers whose clocks squall had slowed held their answers for {}",
                     observed, measured_text(held));
}

}  // namespace run
