// SPDX-License-Identifier: Apache-2.0
// `squall sweep`: runs a scenario again for each of its disk syscalls, and cuts the power before
// and after that syscall.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "orchestrator/search/campaign/search_options.h"

namespace commands {

struct SweepOptions : search::SearchOptions {
  std::filesystem::path file;
  std::vector<std::string> overrides;
};

// Returns the exit code of the worst point.
int sweep(const SweepOptions& options);

}  // namespace commands
