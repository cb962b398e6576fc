// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string>

namespace report {

// Lines for the failure report if the run restarted a node and no node has stored a byte; else
// nothing.
std::string empty_state_text(const std::filesystem::path& folder);

}  // namespace report
