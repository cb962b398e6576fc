// SPDX-License-Identifier: Apache-2.0
// Scenarios are written for elections of a few hundred milliseconds. A kind with the time scale N
// needs N times as long, so its scenarios are stretched: every duration is multiplied, and every
// rate divided. That holds for the built-in scenarios and for defaults, but not for what a user has
// stated: in a file of their own, `gap: {at_most: 250ms}` means 250 ms on any kind.
#pragma once

#include "orchestrator/scenario/scenario.h"

namespace scenario {

inline constexpr unsigned kMaxTimeScale = 100;
// The longest election timeout of a kind with the time scale 1.
inline constexpr Duration kUsualElectionTimeout{300'000};

// The kinds that keep their own time and do not say how fast that is; none with `scaled_by`.
std::vector<const NodeKind*> kinds_of_unknown_time_scale(const Scenario& scenario);

// The paths of the values in which two readings of one file differ, such as "steps.2.latency". If
// only the second one was stretched, those are the times and rates that the file states.
std::vector<std::string> paths_of_differences(Scenario one, Scenario other);

// The scenario for kinds with this time scale. One with `scaled_by` is returned as it is.
Scenario fitted_to_time_scale(const Scenario& scenario, unsigned time_scale);
// The same for the largest time scale that the files of its kinds state, if any does.
Scenario fitted_to_stated_time_scale(Scenario scenario);

Duration longest_election_timeout(const ClusterSpec& cluster);
// No default timeout is shorter than this, so that it suits timers that are slower than usual.
Duration least_timeout(Duration election_timeout);
// Zero if the kind keeps its own timers, since its time scale stretches the defaults.
Duration least_timeout(const ClusterSpec& cluster);
// Lengthens each timeout to that, and the time limit in proportion, unless its path is `stated`.
Scenario following_timers(Scenario scenario, const std::vector<std::string>& stated);

// The factor for time limits that are not in the file.
unsigned factor_of_limits(const Scenario& scenario);

}  // namespace scenario
