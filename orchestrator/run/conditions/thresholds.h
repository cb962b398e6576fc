// SPDX-License-Identifier: Apache-2.0
// Judges the scenario's thresholds on times, from the first step until now.
#pragma once

#include <functional>
#include <vector>

#include "orchestrator/run/steps/running_step.h"

namespace run {

// The thresholds on elections, throughput and outages. The last step may begin an election or an
// outage, whose length shows only during the finish. So such a threshold may fail when the steps
// end, but it passes only after the finish.
class TimeThresholds {
 public:
  std::vector<StepResult> judge_after_steps(const RunContext& context);
  // Judges the thresholds that were not decided then.
  std::vector<StepResult> judge_after_finish(const RunContext& context);

 private:
  using Judge = std::function<StepResult(const RunContext&)>;
  std::vector<Judge> open_;
};

// No further operation comes due, and the step ends once the others have their outcomes, or the
// clients would give up. Null if no threshold limits latency.
Running await_due_operations(RunContext& context);
std::vector<StepResult> judge_latency_thresholds(const RunContext& context);

}  // namespace run
