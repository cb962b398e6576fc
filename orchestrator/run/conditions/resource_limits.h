// SPDX-License-Identifier: Apache-2.0
// Judges the thresholds on the nodes' resources.
#pragma once

#include <vector>

#include "orchestrator/evidence/resources.h"
#include "orchestrator/run/steps/running_step.h"

namespace run {

std::vector<StepResult> judge_resources(const scenario::Thresholds& thresholds,
                                        const evidence::ResourceSamples& samples);

}  // namespace run
