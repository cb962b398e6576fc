// SPDX-License-Identifier: Apache-2.0
// Finds the servers' own messages about why a cluster did not form, a step timed out, or the final
// probe failed. They are only quoted: no verdict depends on them.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace report {

// Sentences that quote the most frequent error of the drivers and of the servers' output, with
// their counts. Empty unless the run gave up waiting for its servers. The texts are printable().
std::vector<std::string> server_errors(const std::filesystem::path& folder);

}  // namespace report
