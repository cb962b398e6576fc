// SPDX-License-Identifier: Apache-2.0
// `squall ls`: lists the scenarios in a folder, or its runs, the newest first.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace commands {

struct LsOptions {
  std::filesystem::path folder{};  // empty: `scenarios` if that exists, else `runs`
  bool no_color = false;
  std::vector<std::string> tags{};  // list only scenarios with one of them; empty: all
};

// Returns 0, or 4 if there is no such folder.
int ls(const LsOptions& options);

}  // namespace commands
