// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace supervisor {

// Asks a supervisor to count the syncs of some files in a node::SyncCounter.
struct SyncWatch {
  std::filesystem::path counter{};  // empty: none are counted
  std::vector<std::string> files{};
};

}  // namespace supervisor
