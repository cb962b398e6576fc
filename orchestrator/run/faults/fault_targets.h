// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "orchestrator/scenario/scenario.h"

namespace run {

// The targets of a fault, in the order in which its start() expects them.
std::vector<const scenario::Target*> fault_targets(const scenario::FaultStep& step);

}  // namespace run
