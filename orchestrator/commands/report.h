// SPDX-License-Identifier: Apache-2.0
// `squall report [RUN [OTHER]]`: writes a page that shows what happened in a run.
#pragma once

#include <chrono>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace commands {

struct ReportOptions {
  std::vector<std::filesystem::path> runs;  // one, or two to compare; empty: runs/latest
  // Default: report.html or comparison.html in the folder of the first run.
  std::optional<std::filesystem::path> out;
  std::optional<std::chrono::microseconds> around;  // a long run has its details around this time
  bool json = false;                                // print the data of the page instead
};

// Returns 0, 3 if the page cannot be written, or 4 if there is no such run.
int report(const ReportOptions& options);

}  // namespace commands
