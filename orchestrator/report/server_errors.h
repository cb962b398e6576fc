// SPDX-License-Identifier: Apache-2.0
// Finds the servers' own messages about why a cluster did not form, a step timed out, or the final
// probe failed. They are only quoted: no verdict depends on them.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace report {

// An error reply of a driver. The views are into the `printed` line that logs it.
struct DriverError {
  std::string_view client;  // empty if the request was squall's own, such as `status`
  std::string_view text;    // "code 11" if the reply has no text
};
std::optional<DriverError> driver_error_in(std::string_view printed);

// Sentences that quote the most frequent error of the drivers and of the servers' output, with
// their counts. Empty unless the run gave up waiting for its servers. The texts are printable().
std::vector<std::string> server_errors(const std::filesystem::path& folder);

}  // namespace report
