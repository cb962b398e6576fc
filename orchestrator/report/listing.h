// SPDX-License-Identifier: Apache-2.0
// The tables of `squall ls`, 80 columns wide.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace report {

// The newest run first. Long names are truncated. Empty without runs.
std::string run_table(const std::vector<std::filesystem::path>& folders, bool colour);

// The files that have one of the tags, or all, under the names of their folders. A name is never
// truncated, so that it can be copied. Empty without such files.
std::string scenario_table(const std::filesystem::path& folder,
                           const std::vector<std::string>& tags);

}  // namespace report
