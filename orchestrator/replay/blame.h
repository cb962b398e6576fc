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

// Both point into `incidents.faults()`.
struct Blame {
  const Incidents::Fault* fault = nullptr;  // that fills the outage; null if there is none
  // All others that were in force during it, or whose nodes were down; in the order of time.
  std::vector<const Incidents::Fault*> others{};
};

// One for each outage. `possible` is their upper bound, which tells when the service was last seen.
// Both lists are sorted.
std::vector<Blame> blamed_faults(const Incidents& incidents, std::span<const Outage> outages,
                                 std::span<const Outage> possible);

}  // namespace replay
