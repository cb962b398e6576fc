// SPDX-License-Identifier: Apache-2.0
// Shrinks a failure whose runs take seconds, so that there are dozens of tries and not thousands.
//
// Any edit changes the timing of a server's run, and a failure that needs its seed is then lost by
// chance. So the first goal is a scenario that fails with most seeds: the most suspected motif
// alone, in a loop, under more load if necessary. From then on two or three runs decide whether a
// step is needed.
#pragma once

#include <functional>
#include <optional>
#include <set>

#include "orchestrator/search/shrink/guided/proposals.h"

namespace search {

struct TryResult {
  bool fails = false;  // in the wanted way
  double cost = 0;     // as a share of the time for the search
};

// Both may throw, which ends the search.
struct SlowRuns {
  // Runs the scenarios in their order, until `wants_more` returns false.
  std::function<void(const std::vector<scenario::Scenario>&,
                     const std::function<bool(const TryResult&)>& wants_more)>
      try_each;
  std::function<double()> time_used;                           // from 0 to 1
  std::function<bool(const scenario::Scenario&)> is_unfair{};  // such a scenario is not run
};

class GuidedShrinker {
 public:
  // Gets each better scenario, with a seed with which it has failed.
  using OnBetter = std::function<void(const Tree&)>;

  // `tree` is that of `failing`, without names and defaults.
  GuidedShrinker(const scenario::Scenario& failing, const Tree& tree, const Clues& clues,
                 SlowRuns runs, OnBetter on_better);

  void shrink();
  // For a failure that more pressure could make unfair.
  void shrink_without_amplifying();

 private:
  // A draft, and how it has done with seeds that nothing else has had.
  struct Candidate {
    Draft draft;
    scenario::Scenario scenario;
    std::optional<std::uint64_t> failing_seed{};
    unsigned runs = 0;
    unsigned failures = 0;
    double cost = 0;  // of its longest run

    // By Laplace's rule of succession.
    double chance() const { return (failures + 1.0) / (runs + 2.0); }
    bool is_robust() const { return failures >= 2 && 2 * failures >= runs; }
  };
  // So many failures among so many runs.
  struct Quota {
    unsigned failures = 0;
    unsigned runs = 0;
  };
  using Edits = std::function<std::vector<Edit>()>;

  bool isolate_a_motif();
  void cut_after_violation();
  void amplify(Quota wanted, double until);
  bool try_amplifying_edit(const Edit& edit);
  // These return whether the best scenario has changed.
  bool reduce(const Edits& edits, Quota wanted, double until);
  bool reduce_causes(double until);
  void polish();

  std::optional<Candidate> candidate_of(Draft draft) const;
  // Adds runs until the candidate has met the quota, or cannot.
  bool meets(Candidate& candidate, Quota quota);
  // Adds runs until it has so many, or `wants_more` returns false.
  void measure(Candidate& candidate, unsigned runs, const std::function<bool()>& wants_more = {});
  // With the seed of the best scenario, and then with so many others.
  bool fails_at_all(Candidate& candidate, unsigned other_seeds);
  void adopt(Candidate candidate);
  bool is_small() const;

  const scenario::Scenario failing_;
  const SlowRuns runs_;
  const OnBetter on_better_;
  const Draft cut_;  // the steps up to the violation
  const bool needs_final_restart_;
  Candidate best_;
  std::uint64_t next_seed_;
  std::set<std::string> amplified_by_;  // the edits that were tried
};

}  // namespace search
