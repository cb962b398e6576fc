// SPDX-License-Identifier: Apache-2.0
// `squall shrink`: repeats a failure and investigates it.
#pragma once

#include <filesystem>

#include "orchestrator/search/campaign/search_options.h"

namespace commands {

struct ShrinkOptions : search::SearchOptions {
  std::filesystem::path path = "runs/latest";  // a run's folder, or a scenario
};

// Returns the exit code: that of a failure, or of an unknown verdict if no run fails.
int shrink(ShrinkOptions options);

}  // namespace commands
