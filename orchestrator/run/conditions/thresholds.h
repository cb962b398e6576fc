// SPDX-License-Identifier: Apache-2.0
// Judges the scenario's thresholds on times, from the first step until now.
#pragma once

#include <vector>

#include "orchestrator/run/steps/running_step.h"

namespace run {

// Those on elections, throughput and outages.
std::vector<StepResult> judge_thresholds(const RunContext& context);

// No further operation comes due, and the step ends once the others have their outcomes, or the
// clients would give up. Null if no threshold limits latency.
Running await_due_operations(RunContext& context);
std::vector<StepResult> judge_latency_thresholds(const RunContext& context);

}  // namespace run
