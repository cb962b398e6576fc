// SPDX-License-Identifier: Apache-2.0
// Makes the page that shows a run, from the run's folder.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "orchestrator/report/html/page_data.h"

namespace engine {

// The JSON of each run. Throws std::runtime_error if a folder holds no run.
std::vector<std::string> page_data_of(const std::vector<std::filesystem::path>& runs,
                                      const report::PageOptions& options);

// The page of one run or of two. Throws std::runtime_error if a folder holds no run.
std::string report_page(const std::vector<std::filesystem::path>& runs);

// Writes report.html into the folder of a run that has just failed, and returns its path. It has a
// tenth of the details that `squall report` allows, because the user waits for the verdict. Throws
// std::runtime_error.
std::filesystem::path write_failure_report(const std::filesystem::path& folder);

}  // namespace engine
