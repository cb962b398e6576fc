// SPDX-License-Identifier: Apache-2.0
// Judges a limit on latency, for the condition and for the threshold. It fails on the lower bounds
// of the latencies, passes only on the upper ones, and is otherwise undecided:
//
//   latencies    1 ms, 2 ms, and a timeout after 500 ms
//   med < 20ms   passes
//   max < 20ms   fails
//   max < 1s     is undecided
#pragma once

#include "orchestrator/replay/incidents.h"
#include "orchestrator/run/conditions/conditions.h"
#include "orchestrator/scenario/scenario.h"

namespace run {

bool is_upper_limit(const scenario::Threshold& limit);

// Of the operations that came due within the interval, and after the start-up.
ConditionResult judge_latency(const scenario::Threshold& limit, replay::Interval due,
                              const RunContext& run);

}  // namespace run
