// SPDX-License-Identifier: Apache-2.0
// Repeats a failure that was shrunk in the simulator on real processes.
#pragma once

#include "orchestrator/search/shrink/shrinking.h"

namespace search {

// Writes replay.yaml, and adds the rate to the result of a run that failed in the simulator.
// `shrunk` comes from `shrinking`, which uses `simulated`. `seed` is that of the run that failed.
// The rate has no runs if the time was up.
Rate replay_on_processes(const Reruns& simulated, Shrinking& shrinking, Shrinker shrunk,
                         std::uint64_t seed);

}  // namespace search
