// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "orchestrator/scenario/scenario.h"

namespace run {

// An estimate of the time that the scenario takes on processes, from its sleeps and its elections.
scenario::Duration expected_time(const scenario::Scenario& scenario);

}  // namespace run
