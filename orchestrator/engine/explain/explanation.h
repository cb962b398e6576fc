// SPDX-License-Identifier: Apache-2.0
// Explains a run that did not pass, from its folder. Nothing here changes the verdict.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/checks/judge.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/evidence/where.h"
#include "orchestrator/scenario/scenario.h"

namespace engine {

// Adds the servers' own complaints to the harness error.
void explain_error(const scenario::Scenario& scenario, bool simulate, FinishedRun& run);
// Sets `reason`, `faults`, `caveats` and `stuck`.
void explain_verdict(const scenario::Scenario& scenario, bool simulate, FinishedRun& run);

// Lines for the failure report if the run restarted a node and no node has stored a byte; else
// nothing.
std::string empty_state_text(const std::filesystem::path& folder);

// Finds the faults that can have caused a failure.
struct BegunFaults {
  bool has(const scenario::FaultStep& step) const;

  std::set<std::string> names;
  std::set<std::string> ids;
};

// The faults that began before the last of the lines that prove a failure; all
// faults of the run if there are no lines. A fault that has ended counts too, since its damage may
// show much later. Faults that end processes are named by their effect: `blackout` is `kill`.
BegunFaults faults_before(const std::filesystem::path& folder,
                          const std::vector<evidence::Where>& lines);

// The failure report for a kind with its own clerks: whether Raft or the service on it broke its
// promise, and a trace of the operations that show it.
std::string service_failure_report(const std::filesystem::path& folder,
                                   const checks::Result& result);

}  // namespace engine
