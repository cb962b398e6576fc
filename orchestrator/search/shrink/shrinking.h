// SPDX-License-Identifier: Apache-2.0
// Gives the shrinker its runs and its time, and writes its results as files.
#pragma once

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/search/shrink/reruns.h"
#include "orchestrator/search/shrink/shrinker.h"

namespace search {

class Shrinking {
 public:
  explicit Shrinking(const Reruns& reruns) : reruns_(reruns) {}
  Shrinking(const Shrinking&) = delete;
  Shrinking& operator=(const Shrinking&) = delete;

  // Writes shrunk.yaml, also if a signal interrupts it. The result and its copies run their
  // candidates through this object.
  Shrinker shrink(const scenario::Scenario& failing);

  // Of the result of shrink().
  const FinalRuns& final_runs() const { return final_runs_; }

  // Of --shrink-for, or its default.
  scenario::Duration allowed_time() const;
  // Ends the work at the first candidate after this time, or with the stage, and then returns
  // false.
  bool within(scenario::Duration time, const std::function<void()>& work);

  // Writes the best scenario with a comment on each step, and returns the text. `seeds` says with
  // which ones the rate was measured: "its seed". The comments describe `run`.
  std::string save(const std::filesystem::path& file, const Shrinker& shrinker,
                   std::string_view seeds, const Rate& rate, const std::optional<Trial>& run) const;

 private:
  Tree for_keeping(const Shrinker& shrinker) const;
  Shrinker shrinker_for(const scenario::Scenario& failing) const;
  // These return false if the time was up before the scenario was as small as possible.
  bool search_with(Shrinker& shrinker);
  bool search_by_clues(const scenario::Scenario& failing, Shrinker& shrinker);
  void run_result(const scenario::Scenario& shrunk);
  // A scenario that is made to miss an expectation more often may just have become unfair.
  bool may_raise_frequency() const {
    return !checks::is_about(inquiry_.check(), checks::about::kSteps);
  }
  void throw_if_time_is_up() const;

  const Reruns& reruns_;
  InvestigationContext& inquiry_ = reruns_.inquiry();
  raft::Time deadline_ = raft::Time::max();
  FinalRuns final_runs_;
};

// Whether the runs take seconds, and yet repeat: those of a server or program in the simulator.
bool needs_guided_shrinking(const Reruns& reruns, const scenario::Scenario& scenario);

// Prints a table of the moments, or nothing if the scenario passes this time. Precondition: its
// seed reproduces its run.
void show_no_return(const Reruns& simulated, const scenario::Scenario& scenario);

// For runs that take seconds: bisects the faults and steps of `run`, a failure of this scenario,
// and prints the two between which it becomes certain.
void bisect_no_return(const Reruns& simulated, const scenario::Scenario& scenario,
                      const Trial& run);

// Writes replay.yaml, and adds the rate to the result of a run that failed in the simulator.
// `shrunk` comes from `shrinking`, which uses `simulated`. `seed` is that of the run that failed.
// The rate has no runs if the time was up.
Rate replay_on_processes(const Reruns& simulated, Shrinking& shrinking, Shrinker shrunk,
                         std::uint64_t seed);

}  // namespace search
