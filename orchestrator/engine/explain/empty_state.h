// SPDX-License-Identifier: Apache-2.0
// Explains the failure of a kind that keeps nothing in its state folder, but does not say so.
#pragma once

#include <filesystem>
#include <string>

namespace commands {

// Lines for the failure report if the run restarted a node and no node has stored a byte; else
// nothing.
std::string empty_state_text(const std::filesystem::path& folder);

}  // namespace commands
