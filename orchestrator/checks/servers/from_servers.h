// SPDX-License-Identifier: Apache-2.0
// Checks of what unmodified servers report about themselves. The first has the name of the
// check that it replaces.
#pragma once

#include "orchestrator/checks/check.h"

namespace checks::from_servers {

std::unique_ptr<Check> state_machine_safety();
// Mandatory. It shows in a result only if there was such output.
std::unique_ptr<Check> forbidden_output();
std::unique_ptr<Check> declared_evidence();
// Mandatory. It shows in a result only if the scenario has test commands.
std::unique_ptr<Check> tests();

}  // namespace checks::from_servers
