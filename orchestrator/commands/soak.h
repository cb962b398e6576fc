// SPDX-License-Identifier: Apache-2.0
// `squall soak`: draws a scenario from a grammar for each seed and runs it, until the seeds or the
// time are used up or a run fails. The results do not depend on the number of jobs.
#pragma once

#include "orchestrator/search/campaign/soak_loop.h"

namespace commands {

// Runs for a minute if the options limit neither time nor seeds. Returns the exit code of the worst
// run. A simulated failure counts whether or not it recurs on processes: the simulator runs the
// same server code.
int soak(const search::SoakOptions& options);

// Read "500" or "101..600", and "2/8". They return false for any other text.
bool parse_seeds(const std::string& text, search::SoakOptions& options);
bool parse_shard(const std::string& text, search::SoakOptions& options);

}  // namespace commands
