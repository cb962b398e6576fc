// SPDX-License-Identifier: Apache-2.0
// Recognizes the commands of test runners, which look for their tests in the working directory.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace scenario {

// Whether the command, as it was typed in `folder`, cannot work in an empty one. A runner that is
// given all its paths can, and a released scenario may rely on that folder.
bool needs_project(const std::vector<std::string>& command, const std::filesystem::path& folder);

}  // namespace scenario
