// SPDX-License-Identifier: Apache-2.0
// `squall check [--deep] [RUN]`: checks a finished run again, from the files in its folder alone.
#pragma once

#include <filesystem>

#include "orchestrator/checks/judge.h"

namespace commands {

struct CheckOptions {
  std::filesystem::path run = "runs/latest";
  bool deep = false;  // also check the files on the nodes' disks
  bool no_color = false;
  bool json = false;  // print the line of result.json instead of the table
};

// Judges the run, and compares it with its result.json and its scenario.yaml. Throws
// std::runtime_error if the folder holds no run.
checks::Result judge_again(const std::filesystem::path& folder, checks::Depth depth);

// Returns the exit code of the verdict, or 4 if the folder holds no run.
int check(const CheckOptions& options);

}  // namespace commands
