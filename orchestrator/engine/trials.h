// SPDX-License-Identifier: Apache-2.0
// The many runs of `soak`, `shrink` and `confirm`. Each has a process of its own, because a
// simulated node that crashes takes its process with it.
#pragma once

#include <functional>
#include <optional>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/search/campaign.h"

namespace commands {

struct TrialRequest {
  scenario::Scenario scenario;
  ScenarioRunOptions options;
};

struct TrialProgress {
  search::Activity activity;
  std::set<std::string> faults;  // in force
};

struct TrialSeries {
  unsigned jobs = 1;
  // The limit on trials that have started but are not yet reported.
  std::uint64_t window = 1024;
  // The trial at this place, from 0; nullopt after the last.
  std::function<std::optional<TrialRequest>(std::uint64_t place)> request{};
  // Gets the results in the order of their places. Returns false to end the series: later trials
  // then leave no folders, as if they had never run.
  std::function<bool(std::uint64_t place, search::Trial trial)> report{};
  // If set, the trials measure their coverage and activity. It is called several times a second
  // with the sum of those that are not reported yet.
  std::function<void(const TrialProgress&)> progress{};
};

// Returns the signal that interrupted the series, or 0.
int run_trials(const TrialSeries& series);

// Without --jobs, simulated runs use all processors. Clusters of processes run alone.
unsigned jobs_for(std::optional<unsigned> jobs, bool simulate);

// The first megabytes of a regular file; nullopt if it cannot be read.
std::optional<std::string> text_of_file(const std::filesystem::path& file);

}  // namespace commands
