// SPDX-License-Identifier: Apache-2.0
// Many runs of `squall run`, each in a worker process with a folder and sockets of its own.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "orchestrator/commands/run.h"
#include "orchestrator/commands/suite_report.h"

namespace commands {

// The runs are numbered from 0.
struct Suite {
  // Path, scenario, seed and command of a run; nullopt after the last one.
  std::function<std::optional<RunRecord>(std::uint64_t task)> plan;
  // Performs a run and prints its account.
  std::function<RunRecord(std::uint64_t task, RunProgress* progress)> perform;
};

struct SuiteResult {
  RunRecords runs;
  int exit_code = kPass;
};

// Prints a line for each run as it ends, then the account of the first failure and the summary.
SuiteResult run_suite(const Suite& suite, const RunOptions& options,
                      const report::ConsoleStyle& style);

// Performs the first run in a process of its own, which prints as usual. If that process dies, the
// run is a harness error.
RunRecord run_in_worker(const Suite& suite, const report::ConsoleStyle& style);

}  // namespace commands
