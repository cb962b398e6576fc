// SPDX-License-Identifier: Apache-2.0
// `squall test`: runs this build's tests. CONTRIBUTING.md describes the tiers and their parts.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace commands {

struct TestOptions {
  bool all = false;
  std::optional<std::string> part;
  std::vector<std::string> ctest;  // further arguments for ctest
};

// Returns the exit code of tests/tiers/run_tests.py.
int test(const TestOptions& options);

}  // namespace commands
