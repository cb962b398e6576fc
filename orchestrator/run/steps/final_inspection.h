// SPDX-License-Identifier: Apache-2.0
// Looks inside the servers after the final reads: samples their replicas until they are level, and
// runs the kind's final check.
#pragma once

#include "orchestrator/run/steps/running_step.h"

namespace run {

// It is over at once for a kind that offers neither.
Running begin_final_inspection(RunContext& context);

}  // namespace run
