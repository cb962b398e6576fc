// SPDX-License-Identifier: Apache-2.0
// `squall sweep`: runs a scenario once to find its points (sweep_points.h), then once for each
// point, and prints the table of their verdicts.
#pragma once

#include "orchestrator/search/campaign/search_options.h"

namespace search {

struct SweepOptions : SearchOptions {
  std::filesystem::path file;
  std::vector<std::string> overrides;
};

// Returns the exit code of the worst point.
int run_sweep(const SweepOptions& options);

}  // namespace search
