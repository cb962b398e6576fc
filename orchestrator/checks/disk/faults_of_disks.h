// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include "orchestrator/checks/check.h"

namespace checks {

// Every disk fault had an effect, and every power loss hit written files and could see all writes.
// Otherwise the verdict is unknown, unless the scenario allows it by `may_not_match`.
std::unique_ptr<Check> disk_faults_took_effect();

}  // namespace checks
