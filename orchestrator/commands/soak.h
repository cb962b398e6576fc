// SPDX-License-Identifier: Apache-2.0
// `squall soak`: draws a scenario from a grammar for each seed and runs it, until the seeds or the
// time are used up or a run fails. The results do not depend on the number of jobs.
#pragma once

#include <filesystem>
#include <optional>

#include "orchestrator/search/campaign/campaign.h"
#include "orchestrator/search/shrink/investigation.h"

namespace commands {

struct SoakOptions : SearchOptions {
  std::string grammar;  // its file; empty: the default one
  search::Limits limits;
  std::uint64_t seed = 1;                          // the first one
  std::optional<std::uint64_t> seeds;              // their number, in all shards together
  std::optional<scenario::Duration> for_duration;  // start no further seed after this time
  bool until_fail = false;
  bool keep_going = false;  // after a failure
  bool guided = false;      // by coverage
  search::Lineage vary;     // each seed varies the scenario of these seeds
  search::Shard shard;
  bool resume = false;
  bool no_shrink = false;
  std::filesystem::path coverage;  // the file to write it to
};

// Runs for a minute if the options limit neither time nor seeds. Returns the exit code of the worst
// run. A simulated failure counts whether or not it recurs on processes: the simulator runs the
// same server code.
int soak(const SoakOptions& options);

// Read "500" or "101..600", and "2/8". They return false for any other text.
bool parse_seeds(const std::string& text, SoakOptions& options);
bool parse_shard(const std::string& text, SoakOptions& options);

}  // namespace commands
