// SPDX-License-Identifier: Apache-2.0
// Runs scenarios on one type of cluster, and says which runs fail like the investigated one. The
// functions throw HarnessError and ShrinkInterrupted. When the time of the stage is up, they stop
// their runs: a rate then has only those that ended before, and may have none.
#pragma once

#include <functional>
#include <memory>

#include "orchestrator/engine/stored/run_comparison.h"
#include "orchestrator/search/campaign/failure.h"
#include "orchestrator/search/shrink/investigation_context.h"
#include "orchestrator/search/shrink/story.h"

namespace search {

struct ShrinkInterrupted {
  int signal = 0;
};

struct ShrinkTimeIsUp {};

struct Repetition {
  bool fails_alike = false;
  engine::RunComparison twins;
};

// The result of shrinking, with its own seed and with others.
struct FinalRuns {
  Rate rate;                   // with other seeds
  std::optional<Trial> own{};  // with its folder; nullopt as for Reruns::follow()
};

class Reruns {
 public:
  static Reruns simulated(InvestigationContext& inquiry) { return {inquiry, true}; }
  static Reruns on_processes(InvestigationContext& inquiry) { return {inquiry, false}; }

  bool is_simulated() const { return is_simulated_; }
  InvestigationContext& inquiry() const { return inquiry_; }

  Rate with_own_seed(const scenario::Scenario& scenario, unsigned times) const;
  // The scenario was chosen because it fails with its own seed and the next ones, so these do not
  // count.
  Rate with_other_seeds(const scenario::Scenario& scenario) const;
  // The runs are equal up to this moment, and each goes on with another seed.
  Rate forked_at(const scenario::Scenario& scenario, scenario::Duration at, unsigned times) const;

  // The same, until a run is not failing yet at the time `horizon`.
  Rate forked_until_one_escapes(const scenario::Scenario& scenario, scenario::Duration at,
                                scenario::Duration horizon, unsigned times) const;
  // In one series, which keeps all processors busy.
  FinalRuns with_own_and_other_seeds(const scenario::Scenario& scenario) const;

  // As SlowRuns::try_each. A scenario that the nodes cannot run does not fail. It throws
  // ShrinkTimeIsUp.
  void try_each(const std::vector<scenario::Scenario>& scenarios,
                const std::function<bool(bool fails, double seconds)>& wants_more) const;

  // As FindFailure and FindFailures. Both throw ShrinkTimeIsUp.
  std::optional<std::uint64_t> first_failing_seed(const scenario::Scenario& scenario,
                                                  unsigned seeds) const;
  std::vector<std::uint64_t> failing_seeds(const scenario::Scenario& scenario, unsigned seeds,
                                           unsigned least) const;

  // Runs the scenario of the investigated failure once more. Nullopt if the time is up.
  std::optional<Repetition> compare_with_failure(const scenario::Scenario& scenario) const;
  // Runs it with syscall traces until two runs differ. Empty if a few do not, or the time is up.
  std::string find_differing_call(scenario::Scenario scenario) const;
  // Runs it with numbered steps, and keeps the folder. Nullopt if the run passes this time, crashes
  // before it has written its evidence, or has no time.
  std::optional<Trial> follow(const scenario::Scenario& scenario) const;

 private:
  using Change = std::function<void(std::uint64_t place, TrialRequest&)>;
  enum class HarnessErrors : std::uint8_t { thrown, reported };

  Reruns(InvestigationContext& inquiry, bool is_simulated)
      : inquiry_(inquiry), is_simulated_(is_simulated) {}

  // Runs the scenario `times` times, each with its own change, until `wants_more` returns false.
  // Returns false if the time was up first.
  bool repeat(const scenario::Scenario& scenario, unsigned times, const Change& change,
              const std::function<bool(const Trial&)>& wants_more,
              HarnessErrors errors = HarnessErrors::thrown) const;
  Rate count_failures(const scenario::Scenario& scenario, unsigned times,
                      const Change& change) const;

  InvestigationContext& inquiry_;
  const bool is_simulated_;
};

// Of a run that Reruns has followed; null without one.
std::unique_ptr<Story> story_of(const std::optional<Trial>& run);

}  // namespace search
