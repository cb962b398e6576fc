// SPDX-License-Identifier: Apache-2.0
// The loop of a soak: it draws the scenario of each seed, runs it, adds its result to the campaign,
// saves that, and has the first failures investigated.
#pragma once

#include <filesystem>
#include <optional>

#include "orchestrator/search/campaign/campaign.h"
#include "orchestrator/search/campaign/report_files.h"
#include "orchestrator/search/campaign/search_options.h"

namespace search {

struct SoakOptions : SearchOptions {
  std::string grammar;  // its file; empty: the default one
  Limits limits;
  std::uint64_t seed = 1;                          // the first one
  std::optional<std::uint64_t> seeds;              // their number, in all shards together
  std::optional<scenario::Duration> for_duration;  // start no further seed after this time
  std::optional<scenario::Duration> grace;         // for the seeds that run then
  std::optional<bool> disk_faults;                 // nullopt: if the machine allows them
  engine::KnownFailures known;
  bool until_fail = false;
  bool keep_going = false;  // after a failure
  bool guided = false;      // by coverage
  Lineage vary;             // each seed varies the scenario of these seeds
  Shard shard;
  bool resume = false;
  bool must_resume = false;            // it may not start from scratch
  std::vector<std::string> arguments;  // of the command, without those about its output
  bool keeps_first = false;            // the first seed's folder remains even after a pass
  bool no_shrink = false;
  bool details = false;
  std::filesystem::path coverage;  // the file to write it to
  ReportFiles reports;
};

// The name of the grammar in an error message.
std::string grammar_source(const SoakOptions& options);

// Returns the exit code. Throws GrammarError if the first seed draws an invalid scenario.
int run_soak(const SoakOptions& options, const Grammar& grammar, report::ConsoleLog& console);

}  // namespace search
