// SPDX-License-Identifier: Apache-2.0
// The checks of the workloads that go beyond registers. Each has the name of its workload.
#pragma once

#include <memory>

#include "orchestrator/checks/check.h"

namespace checks::workloads {

std::unique_ptr<Check> set();
std::unique_ptr<Check> transactions();
std::unique_ptr<Check> locks();
std::unique_ptr<Check> watch();

}  // namespace checks::workloads
