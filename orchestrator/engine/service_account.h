// SPDX-License-Identifier: Apache-2.0
// The account of a failure of a kind with its own clerks: whether Raft or the service on it broke
// its promise, and the way of the operations that show it.
#pragma once

#include <filesystem>
#include <string>

#include "orchestrator/checks/judge.h"

namespace commands {

std::string service_account_text(const std::filesystem::path& folder, const checks::Result& result);

}  // namespace commands
