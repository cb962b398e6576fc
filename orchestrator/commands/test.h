// SPDX-License-Identifier: Apache-2.0
// `squall test`: runs this build's tests with ctest.
#pragma once

#include <string>
#include <vector>

namespace commands {

struct TestOptions {
  bool all = false;                // also the tests of the tier `all`, see CONTRIBUTING.md
  std::vector<std::string> ctest;  // further arguments for ctest
};

// Returns ctest's exit code.
int test(const TestOptions& options);

}  // namespace commands
