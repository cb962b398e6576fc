// SPDX-License-Identifier: Apache-2.0
// The moment of no return: the one after which every continuation of a failing run fails.
#pragma once

#include "orchestrator/search/shrink/reruns.h"

namespace search {

// Prints a table of the moments, or nothing if the scenario passes this time. Precondition: its
// seed reproduces its run.
void show_no_return(const Reruns& simulated, const scenario::Scenario& scenario);

// For runs that take seconds: bisects the faults and steps of `run`, a failure of this scenario,
// and prints the two between which it becomes certain.
void bisect_no_return(const Reruns& simulated, const scenario::Scenario& scenario,
                      const Trial& run);

}  // namespace search
