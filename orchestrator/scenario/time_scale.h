// SPDX-License-Identifier: Apache-2.0
// Scenarios are written for elections of a few hundred milliseconds. A kind with the time scale N
// needs N times as long, so its scenarios are stretched: every duration is multiplied, and every
// rate divided.
#pragma once

#include "orchestrator/scenario/scenario.h"

namespace scenario {

inline constexpr unsigned kMaxTimeScale = 100;
// The longest election timeout of a kind with the time scale 1.
inline constexpr Duration kUsualElectionTimeout{300'000};

// The kinds that keep their own time and do not say how fast that is; none with `scaled_by`.
std::vector<const NodeKind*> kinds_of_unknown_time_scale(const Scenario& scenario);

// The scenario for kinds with this time scale. One with `scaled_by` is returned as it is.
Scenario fitted_to_time_scale(const Scenario& scenario, unsigned time_scale);
// The same for the largest time scale that the files of its kinds state, if any does.
Scenario fitted_to_stated_time_scale(Scenario scenario);

// Whether its kinds run with its election timeout, and that is as long as their time scales ask
// for.
bool has_timers_of_its_kinds(const Scenario& scenario);

// The factor for time limits that are not in the file.
unsigned factor_of_limits(const Scenario& scenario);

}  // namespace scenario
