// SPDX-License-Identifier: Apache-2.0
// Compares two runs of one scenario with one seed.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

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

// The time of a line of a log or a syscall trace, in microseconds; INT64_MAX if it has none.
std::int64_t time_of_line(std::optional<std::string_view> line);

}  // namespace commands
