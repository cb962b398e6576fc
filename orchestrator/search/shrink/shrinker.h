// SPDX-License-Identifier: Apache-2.0
// Makes a failing scenario smaller for as long as it fails in the same way: it removes steps and
// settings, unrolls loops, and lowers and rounds numbers. This is delta debugging (Zeller and
// Hildebrandt 2002), with one addition. Any change shifts the timing of all that follows, so a
// smaller scenario that passes gets further chances with other seeds.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "orchestrator/search/grammar/tree.h"

namespace search {

// Runs the scenario with its seed and the following ones, `seeds` in all. Returns the first seed
// with which it fails in the wanted way.
using FindFailure =
    std::function<std::optional<std::uint64_t>(const scenario::Scenario&, unsigned seeds)>;

// The same, but returns all seeds that fail. It may stop once fewer than `least` can.
using FindFailures = std::function<std::vector<std::uint64_t>(const scenario::Scenario&,
                                                              unsigned seeds, unsigned least)>;

class Shrinker {
 public:
  // Precondition: `failing` fails with its own seed.
  Shrinker(const scenario::Scenario& failing, FindFailure find);

  // A small scenario often fails only because its seed is lucky. With this, shrink() then makes the
  // scenario fail with most seeds, if it can, and keeps it so.
  void prefer_frequent_failures(FindFailures find_all) { find_all_ = std::move(find_all); }

  // Ends when nothing smaller fails. If `find` throws, the best scenario so far remains.
  void shrink();
  // The same, but it only removes steps.
  void remove_steps();
  // It needs no run.
  void omit_defaults();
  // Takes the result of another search. Precondition: it is valid, and fails with its own seed.
  void adopt(Tree failing);
  // Extends the scenario by one second, because real processes fail later than simulated ones.
  void add_time();
  // Keeps `candidate` if it is valid and fails within `seeds` runs.
  bool attempt(Tree candidate, unsigned seeds);

  // The smallest failing scenario so far. The tree omits all defaults.
  const Tree& tree() const { return tree_; }
  const scenario::Scenario& best() const { return best_; }

 private:
  using Path = std::vector<std::size_t>;  // from the root, the index of a child on each level
  using Pass = bool (Shrinker::*)(const Path&);

  // These free a scenario from its seed by hill climbing: a change stays if clearly more seeds fail
  // with it. No change adds a fault that the scenario did not have.
  void raise_frequency();
  bool keep_if_more_frequent(Tree candidate);
  bool raise_number(const Path& path);
  bool aim_by_role(const Path& path);
  void await_a_leader();
  void tie_to_events();
  void repeat_steps();

  void run_passes();
  void remove_unused_settings();
  void remove_thresholds();
  void keep(Tree candidate, scenario::Scenario valid, std::uint64_t seed);
  static Tree& at_path(Tree& root, const Path& path);
  // Each returns whether it changed the scenario.
  bool everywhere(Pass pass, Path path = {});
  bool remove_defaults(const Path& path);
  bool remove_items(const Path& path);
  bool unroll(const Path& path);
  bool remove_keys(const Path& path);
  bool lower_number(const Path& path);
  Tree without(const Path& path, std::size_t first, std::size_t count) const;

  Tree tree_;
  scenario::Scenario best_;
  FindFailure find_;
  FindFailures find_all_;
  unsigned seeds_ = 1;
  unsigned failures_ =
      0;  // of the sample, which a candidate must reach; 0: one of seeds_ is enough
};

}  // namespace search
