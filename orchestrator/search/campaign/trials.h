// SPDX-License-Identifier: Apache-2.0
// The many runs of `soak`, `shrink` and `confirm`. They run in workers, so that a crash
// loses one run. Runs in memory share a worker, many in a row.
#pragma once

#include <functional>
#include <map>
#include <optional>

#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/search/campaign/slow_seeds.h"
#include "orchestrator/search/campaign/trial.h"

namespace search {

struct TrialProgress {
  Activity activity;
  std::set<std::string> faults;                    // in force
  std::uint64_t finished = 0;                      // they wait for an earlier one
  std::map<std::uint64_t, raft::Duration> slow{};  // the age of each slow trial, by its place
  raft::Duration elapsed{};                        // by the clock of the earliest trial
};

// As many clusters of processes as the machine has room for: see concurrency_limiter.h.
inline constexpr unsigned kJobsByLoad = 0;

struct TrialSeries {
  unsigned jobs = 1;  // or kJobsByLoad
  // The limit on trials that have started but are not yet reported.
  std::uint64_t window = 1024;
  // The trial at this place, from 0; nullopt after the last.
  std::function<std::optional<TrialRequest>(std::uint64_t place)> request{};
  // Gets the results in the order of their places. Returns false to end the series: later trials
  // then stop, and leave no folders, as if they had never run.
  std::function<bool(std::uint64_t place, Trial trial)> report{};
  // Gets the failures that `report` did not, because it was not their turn: all after a signal, and
  // otherwise those that their seed may not repeat. Their folders remain.
  std::function<void(std::uint64_t place, const Trial& trial)> report_early{};
  // If set, it gets the trials that a signal has cut short or has finished early, and
  // their folders remain.
  std::function<void(std::uint64_t place, const Trial& trial)> report_interrupted{};
  std::function<void(int signal)> on_signal{};  // once, while the trials are ending
  // If set, the trials measure their coverage and activity. It is called several times a second
  // with the sum of those that are not reported yet.
  std::function<void(const TrialProgress&)> progress{};
  // If set, it is asked about each running trial. An overdue one ends as `unknown`.
  std::function<SeedStatus(std::uint64_t place, raft::Duration age)> status{};
  // Gets, once, each result that waits behind a slow trial. `report` gets it later, if at all, and
  // its folder remains.
  std::function<void(std::uint64_t place, const Trial& trial)> preview{};
};

// Returns the signal that interrupted the series, or 0.
int run_trials(const TrialSeries& series);

// Without --jobs, simulated runs use all processors. Clusters of processes run alone.
unsigned jobs_for(std::optional<unsigned> jobs, bool simulate);
// The same, but kJobsByLoad for clusters of processes.
unsigned jobs_for_search(std::optional<unsigned> jobs, bool simulate);

}  // namespace search
