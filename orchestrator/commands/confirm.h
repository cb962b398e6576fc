// SPDX-License-Identifier: Apache-2.0
// `squall confirm`: after a fix, runs a scenario that used to fail so often that it would have
// failed again, with a chance of 99%, if the bug were still there.
#pragma once

#include "orchestrator/commands/shrink.h"

namespace commands {

struct ConfirmOptions : SearchOptions {
  std::filesystem::path file;
  // How often it failed before the fix: "3/20". If empty, the comment that `squall shrink` wrote
  // into the file gives the rate and the cluster.
  std::string failed;
};

// Returns the exit code: that of a pass if enough runs passed and none failed.
int confirm(ConfirmOptions options);

}  // namespace commands
