// SPDX-License-Identifier: Apache-2.0
// Runs Porcupine on the same parsed history, passed as a file of events.
// The user supplies the program; README.md describes its input and output.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "orchestrator/linearizability/history.h"

namespace benchmark {

struct PorcupineOptions {
  std::filesystem::path program;  // empty if Porcupine is not available
  std::filesystem::path folder = ".";
  unsigned repetitions = 5;
  unsigned seconds = 30;  // time limit for one history
};

struct PorcupineResult {
  std::string verdict;               // ok, illegal or unknown
  std::vector<double> milliseconds;  // processor time of each check
};

// Throws std::runtime_error if the program fails.
PorcupineResult run_porcupine(const PorcupineOptions& options,
                              const linearizability::History& history);

}  // namespace benchmark
