// SPDX-License-Identifier: Apache-2.0
// Finds and reads the files of a history.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "proxy/wire/result.h"

namespace linearizability {

// The text of one file.
struct HistoryFile {
  std::string name;  // for error messages
  std::string text;  // any bytes
};

// squall keeps the whole text of a history in memory.
inline constexpr std::uint64_t kMostHistoryBytes = std::uint64_t{1} << 30;
// The refusal of a history of more than `most` bytes.
squall::Error too_large(const std::string& name, std::uint64_t most);

// Opens the history at `path`: a file, "-" for stdin, or the folder of a run, of a test of Jepsen,
// or of a robustness test of etcd, which has a file for each client. Returns at least one file,
// and at most `most` bytes in all.
squall::Result<std::vector<HistoryFile>> open_history(const std::filesystem::path& path,
                                                      std::uint64_t most = kMostHistoryBytes);

}  // namespace linearizability
