// SPDX-License-Identifier: Apache-2.0
// Compares two runs of one scenario with one seed.
#pragma once

#include <filesystem>
#include <string>

namespace commands {

struct RunComparison {
  bool have_same_history = true;
  // "nodes/n2.jsonl:17": the earliest line of the clients, the nodes or the network that differs.
  // Empty if there is none.
  std::string first_difference{};
  // If both have `log_syscalls`: a sentence about the earliest call that differs. Else it is empty.
  std::string first_differing_call{};
};

RunComparison compare_runs(const std::filesystem::path& one, const std::filesystem::path& other,
                           unsigned nodes);

}  // namespace commands
