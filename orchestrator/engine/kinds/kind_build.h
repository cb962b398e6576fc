// SPDX-License-Identifier: Apache-2.0
// Runs the command that builds a kind (scenario/program_kinds.h).
#pragma once

#include <string>
#include <vector>

#include "proxy/wire/result.h"

namespace commands {

// Returns its stdout. It inherits squall's stderr, so that the user sees the compiler's own
// messages.
squall::Result<std::string> run_kind_build(const std::vector<std::string>& command);

}  // namespace commands
