// SPDX-License-Identifier: Apache-2.0
// Checks for kinds whose log squall does not see. They have the names of the checks that they
// replace, and read only the clients' history and the faults.
#pragma once

#include "orchestrator/checks/check.h"

namespace checks::from_clients {

std::unique_ptr<Check> acknowledged_writes_survive();
std::unique_ptr<Check> no_stale_read();
std::unique_ptr<Check> exactly_once();
std::unique_ptr<Check> only_written_values();
std::unique_ptr<Check> convergence();
std::unique_ptr<Check> liveness();
// Mandatory. It shows in a result only if it objects.
std::unique_ptr<Check> service_met_faults();

}  // namespace checks::from_clients
