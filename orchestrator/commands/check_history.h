// SPDX-License-Identifier: Apache-2.0
// `squall check-history FILE...`: checks recorded histories for linearizability.
// docs/reference/histories.md describes the formats.
#pragma once

#include <filesystem>
#include <vector>

#include "orchestrator/history/read_history.h"
#include "orchestrator/linearizability/check.h"

namespace commands {

struct CheckHistoryOptions {
  std::vector<std::filesystem::path> files{};  // each is one history
  linearizability::ReadOptions read{};
  linearizability::CheckOptions check{};  // budgets of the search
  bool no_color = false;
  bool json = false;  // prints each result as one line of JSON instead of text
};

// Prints an account of one history, or a table of several. Returns the exit code: 0 all are
// linearizable, 1 one is not, 4 one cannot be read, 2 one is unknown (a budget is spent, or the
// history has nothing to judge). If several apply, the first of these.
int check_history(const CheckHistoryOptions& options);

}  // namespace commands
