// SPDX-License-Identifier: Apache-2.0
// `squall confirm`: repeats a scenario after a fix. It runs enough seeds to catch the old bug with
// a chance of 99%.
#pragma once

#include "orchestrator/search/campaign/search_options.h"

namespace commands {

struct ConfirmOptions : search::SearchOptions {
  std::filesystem::path file;
  // How often it failed before the fix: "3/20". If empty, the comment that `squall shrink` wrote
  // into the file says so. That comment also says whether the runs were simulated.
  std::string failed;
  std::filesystem::path binary{};  // in place of the server's; empty: that of the scenario
};

// Returns the exit code: that of a pass if enough runs passed and none failed.
int confirm(ConfirmOptions options);

}  // namespace commands
