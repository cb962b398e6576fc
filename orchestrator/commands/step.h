// SPDX-License-Identifier: Apache-2.0
// `squall step STEP`: a test takes a step in the run that has started it.
#pragma once

#include <string>

namespace commands {

struct StepOptions {
  std::string step{};
  bool ends_test = false;
  bool json = false;
};

// Returns 0, 1 if the step fails, or 4 if it is refused.
int step(const StepOptions& options);

}  // namespace commands
