// SPDX-License-Identifier: Apache-2.0
// Lets `check-history` read squall's own histories of sets, transactions, locks and watches.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "orchestrator/history/read_history.h"

namespace engine {

struct WorkloadRun {
  std::filesystem::path folder;
  std::string workload;  // also the name of its check
};
// The run whose folder or history.jsonl is `path`, if its workload has a check of its own.
std::optional<WorkloadRun> workload_run_at(const std::filesystem::path& path);

// The result of that check, and of `linearizable` for the registers beside it. They also read the
// run's faults and its kind's promises.
linearizability::ReadHistory judged_by_its_check(const WorkloadRun& run);

// Rewrites a history of sets or transactions line by line in Jepsen's form, for the models. Any
// other text stays as it is. Fails on locks and watches; the error begins with the line.
// Returns a doubt if that leaves out more than the final probe, else the empty text.
squall::Result<std::string> rewrite_for_models(std::string& text);

}  // namespace engine
