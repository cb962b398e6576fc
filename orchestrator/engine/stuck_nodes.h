// SPDX-License-Identifier: Apache-2.0
// What the programs of a run have reported about their own lack of progress.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

namespace commands {

// Follows the name of the node.
inline constexpr std::string_view kIsStuck = " is stuck: ";

// The last report `stuck` of each node that has not taken it back, and each different report
// `note`, as lines for the terminal.
std::string stuck_nodes_text(const std::filesystem::path& folder);

}  // namespace commands
