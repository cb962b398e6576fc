// SPDX-License-Identifier: Apache-2.0
// `squall validate FILE|DIR...`: reports the errors of scenarios, grammars and kinds. Runs nothing.
#pragma once

#include <iostream>
#include <string>
#include <vector>

namespace commands {

struct ValidateOptions {
  std::vector<std::string> overrides{};  // of --set
  bool json = false;                     // print one JSON line per file to `out`, with its errors
};

// Prints a line per valid scenario to `out` and a line per error to `errors`. Returns 0, 4 if a
// file has errors, or 5 if the paths contain no scenario.
int validate(const std::vector<std::string>& paths, std::ostream& out = std::cout,
             std::ostream& errors = std::cerr, const ValidateOptions& options = {});

}  // namespace commands
