// SPDX-License-Identifier: Apache-2.0
// `squall merge`: one summary and one verdict for the shards of a soak.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "orchestrator/engine/suite/known_failures.h"
#include "orchestrator/search/campaign/report_files.h"

namespace commands {

struct MergeOptions {
  std::vector<std::string> paths;  // campaign-*.json files, or the folders that hold them
  std::filesystem::path coverage;  // the file to write it to
  bool no_color = false;
  bool json = false;
  search::ReportFiles reports{};
  engine::KnownFailures known{};
};

// Returns the exit code. It is never that of a pass if a shard is missing or has not finished.
int merge(const MergeOptions& options);

}  // namespace commands
