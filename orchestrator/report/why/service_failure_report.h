// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string>

#include "orchestrator/checks/judge.h"

namespace report {

// The failure report for a kind with its own clerks: whether Raft or the service on it broke its
// promise, and a trace of the operations that show it.
std::string service_failure_report(const std::filesystem::path& folder,
                                   const checks::Result& result);

}  // namespace report
