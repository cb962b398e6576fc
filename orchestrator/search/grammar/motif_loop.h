// SPDX-License-Identifier: Apache-2.0
// With `--length`, a scenario repeats a random choice among its motifs until the time is up. So its
// size does not depend on the length, and steps that wait for the cluster count towards it too.
#pragma once

#include <optional>
#include <vector>

#include "orchestrator/search/grammar/tree.h"

namespace search {

// A longer run leaves out whatever needs more memory with each operation, and pauses its faults
// now and then.
inline constexpr Duration kLongRun = std::chrono::minutes(5);
// From this length on, a soak is about one cluster as its operator would configure it.
inline constexpr Duration kOrdinaryRun = std::chrono::minutes(1);
inline constexpr Duration kMaxLength = std::chrono::hours(24);

inline bool is_long(std::optional<Duration> length) {
  return length && *length > kLongRun;
}

// The number of motifs among which a run of this length chooses.
std::size_t motifs_in_loop(Duration length);

// Each motif is a list of steps. The loop gets its duration from set_loop_length().
Tree loop_over(std::vector<Tree> motifs);
// The choices of a step that loop_over() made, each with the key `serial`; null for any other step.
std::vector<Tree>* choices_of_loop(Tree& step);

// Call it on the scenario that is already stretched for its kind, since these times are not.
// `interval` is the mean pause after each motif.
void set_loop_length(scenario::Scenario& scenario, Duration length,
                     std::optional<Duration> interval = {});

// Removes the drawn settings of the cluster, and those of a workload unless `keeps_workload`.
void make_ordinary(Tree& root, bool keeps_workload);
// Whether a step changes a setting of the nodes.
bool changes_settings(const Tree& steps);

// Replaces the settings of a built-in grammar under which a log or a value grows without limit.
// Those that the user's own grammar states remain.
void bound_growth(Tree& root, bool is_built_in);

}  // namespace search
