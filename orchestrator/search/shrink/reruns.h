// SPDX-License-Identifier: Apache-2.0
// Runs scenarios on one type of cluster, and says which runs fail like the investigated one. The
// functions throw HarnessError and ShrinkInterrupted. When the time of the stage is up, they stop
// their runs: a rate then has only those that ended before, and may have none.
#pragma once

#include <functional>
#include <memory>

#include "orchestrator/engine/run_comparison.h"
#include "orchestrator/search/campaign/failure.h"
#include "orchestrator/search/shrink/investigation_context.h"
#include "orchestrator/search/shrink/story.h"

namespace commands {

struct ShrinkInterrupted {
  int signal = 0;
};

struct ShrinkTimeIsUp {};

struct Repetition {
  bool fails_alike = false;
  RunComparison twins;
};

class Reruns {
 public:
  static Reruns simulated(InvestigationContext& inquiry) { return {inquiry, true}; }
  static Reruns on_processes(InvestigationContext& inquiry) { return {inquiry, false}; }

  bool is_simulated() const { return is_simulated_; }
  InvestigationContext& inquiry() const { return inquiry_; }

  search::Rate with_own_seed(const scenario::Scenario& scenario, unsigned times) const;
  // The scenario was chosen because it fails with its own seed and the next ones, so these do not
  // count.
  search::Rate with_other_seeds(const scenario::Scenario& scenario) const;
  // The runs are equal up to this moment, and each goes on with another seed.
  search::Rate forked_at(const scenario::Scenario& scenario, scenario::Duration at,
                         unsigned times) const;

  // As search::FindFailure and search::FindFailures. Both throw ShrinkTimeIsUp.
  std::optional<std::uint64_t> first_failing_seed(const scenario::Scenario& scenario,
                                                  unsigned seeds) const;
  std::vector<std::uint64_t> failing_seeds(const scenario::Scenario& scenario, unsigned seeds,
                                           unsigned least) const;

  // Runs the scenario of the investigated failure once more. Nullopt if the time is up.
  std::optional<Repetition> compare_with_failure(const scenario::Scenario& scenario) const;
  // Runs it with syscall traces until two runs differ. Empty if a few do not, or the time is up.
  std::string find_differing_call(scenario::Scenario scenario) const;
  // Null if the run passes this time, crashes before it has written its evidence, or has no time.
  std::unique_ptr<search::Story> follow(const scenario::Scenario& scenario) const;

 private:
  using Change = std::function<void(std::uint64_t place, TrialRequest&)>;

  Reruns(InvestigationContext& inquiry, bool is_simulated)
      : inquiry_(inquiry), is_simulated_(is_simulated) {}

  // Runs the scenario `times` times, each with its own change, until `wants_more` returns false.
  // Returns false if the time was up first.
  bool repeat(const scenario::Scenario& scenario, unsigned times, const Change& change,
              const std::function<bool(const search::Trial&)>& wants_more) const;
  search::Rate count_failures(const scenario::Scenario& scenario, unsigned times,
                              const Change& change) const;

  InvestigationContext& inquiry_;
  const bool is_simulated_;
};

}  // namespace commands
