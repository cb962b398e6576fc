// SPDX-License-Identifier: Apache-2.0
// The settings that the user fixes, by --set or in a grammar that extends another. They are not
// drawn, and what the grammar draws must fit around them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "orchestrator/search/grammar/grammar.h"

namespace search {

// Each of `overrides` is NAME=VALUE, for a variable of `let` or a key of the scenario. Throws
// GrammarError.
Grammar with_overrides(Grammar grammar, const std::vector<std::string>& overrides);
// What no time scale may change: the values of --set, and any thresholds.
std::vector<std::string> stated_paths(const Grammar& grammar);
// Whether the reader's error is about a value of --set.
bool is_about_override(const scenario::Error& error);
// The errors in a drawn scenario's settings. A kind goes without the drawn ones that it lacks.
scenario::Errors conflicts_in(const Tree& root);

class FixedSettings {
 public:
  // `kind` replaces that of the grammar, unless it is empty.
  FixedSettings(const Grammar& grammar, const std::string& kind);

  bool empty() const { return cluster_.children.empty() && grammar_.overridden.children.empty(); }
  bool has(std::string_view key) const { return cluster_.find(key) != nullptr; }  // in `cluster`
  bool has_workload() const { return !workload_.children.empty(); }
  // Whether the user has chosen one size. Of several, only those that the kind can have are drawn.
  bool has_size() const { return number_from(text_at(cluster_, "nodes")).has_value(); }
  // Whether the grammar cannot know how far clocks may drift.
  bool has_leases() const {
    return text_at(cluster_, "reads") == "lease" || has("max_clock_drift");
  }
  // The value of the variable T that suits the user's timers; nothing without those.
  std::optional<Duration> unit() const { return unit_; }

  // Changes the drawn keys of a scenario.
  void fit(Tree& root) const;
  // Leaves a drawn key of the workload to its default, if that ends all conflicts.
  bool drop_conflicting_key(Tree& root) const;
  // Whether a step that the user has not written changes a fixed setting.
  bool is_changed_by(const Tree& steps) const;

 private:
  void fit_timers(Tree& root) const;

  const Grammar& grammar_;
  Tree cluster_{.kind = Tree::Kind::map};
  Tree workload_{.kind = Tree::Kind::map};
  std::optional<Duration> shortest_;  // election timeout
  std::optional<Duration> longest_;
  std::optional<Duration> heartbeat_;
  std::optional<Duration> unit_;
};

}  // namespace search
