// SPDX-License-Identifier: Apache-2.0
// The data of suite.html, which report/page/src/suite.js draws.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>

#include "orchestrator/engine/suite/suite.h"
#include "orchestrator/engine/suite/summary.h"

namespace engine {

// One line of JSON, without secrets. It has links for a page in `options.out`.
std::string suite_page_data(const SuiteSummary& summary, const std::vector<ScenarioFile>& files,
                            const RunOptions& options, std::chrono::system_clock::time_point began);

// It leaves any other file of that name.
void remove_suite_page(const std::filesystem::path& page);

// Whether the page would show a grid.
bool has_combinations(const std::vector<ScenarioFile>& files);

}  // namespace engine
