// SPDX-License-Identifier: Apache-2.0
// Finds the fault that fills an outage. No verdict depends on it.
//
//   slow_disk  |---------------------------------|   requests have succeeded under it
//   delay         |-----|                            it is over
//   blackout                 |--nodes down--|        is blamed
//   outage                 |-------------------|
#pragma once

#include <span>
#include <vector>

#include "orchestrator/replay/outages.h"

namespace replay {

// For each outage, one of `incidents.faults()`, or null. `possible` is their upper bound, which
// tells when the service was last seen. Both lists are sorted.
std::vector<const Incidents::Fault*> blamed_faults(const Incidents& incidents,
                                                   std::span<const Outage> outages,
                                                   std::span<const Outage> possible);

}  // namespace replay
