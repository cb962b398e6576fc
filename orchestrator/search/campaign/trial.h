// SPDX-License-Identifier: Apache-2.0
// One run of a series (trials.h), and its result in the form that passes between processes.
#pragma once

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/engine/suite/workers.h"
#include "orchestrator/search/campaign/campaign.h"

namespace search {

struct TrialRequest {
  scenario::Scenario scenario;
  engine::ScenarioRunOptions options;
  const engine::KnownFailures* known = nullptr;
};

// Call it in a worker. `coverage` may be null.
Trial run_trial(const TrialRequest& request, Coverage* coverage);

// Of the workloads; empty if the scenario has no clients.
std::string workload_of(const scenario::Scenario& scenario);

int exit_code_of(TrialVerdict verdict);

// For a worker that ended within this trial.
Trial trial_without_result(const TrialRequest& request, const engine::WorkerEnd& end);
// For a worker that a signal ended before it had judged its run.
Trial unjudged_trial(const TrialRequest& request, int signal);
// For a trial that was aborted because it timed out. `folder` is empty if it did not report one.
Trial unfinished_trial(const TrialRequest& request, const std::string& folder, double seconds);

}  // namespace search
