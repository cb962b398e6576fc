// SPDX-License-Identifier: Apache-2.0
// Starts partitions. One that is drawn again at an interval, and a swizzle, change the cut links
// later, while other steps run. Such a partition keeps its id: each phase replaces the one before.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "orchestrator/run/faults/partitions.h"
#include "orchestrator/run/run_context.h"

namespace run {

// `step` holds a partition or a swizzle, is step `number` of the scenario, and outlives the run.
// `targets` are its resolved targets. Returns the nodes that the fault's id refers to, or nullopt
// if the partition cuts no link; then nothing has begun. `id` is that of this round of the step.
std::optional<Nodes> start_partition(const scenario::FaultStep& step, const std::string& id,
                                     const std::vector<Nodes>& targets, int number,
                                     RunContext& context);

}  // namespace run
