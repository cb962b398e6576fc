// SPDX-License-Identifier: Apache-2.0
// Finds the stacks that a server printed without exiting, as when one of its threads dies. They are
// only quoted: no verdict depends on them.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace report {

// A sentence for each of the first few causes, those that ended a thread first. The texts are
// printable().
std::vector<std::string> tracebacks(const std::filesystem::path& folder);

}  // namespace report
