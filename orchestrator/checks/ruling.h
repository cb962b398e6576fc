// SPDX-License-Identifier: Apache-2.0
// Turns the findings of a check into its result: it asks the policy about each violation, counts
// those that are documented, and describes the others.
#pragma once

#include <string>

#include "orchestrator/policy/policy.h"
#include "orchestrator/policy/violation.h"

namespace checks {

// `run` has received all events.
CheckResult rule_on(std::string check, const Findings& findings, const replay::Replay& run,
                    const Ending& ending);

}  // namespace checks
