// SPDX-License-Identifier: Apache-2.0
// The output of `soak`, `shrink`, `confirm` and `merge`, on 80 columns.
#pragma once

#include "orchestrator/search/campaign/campaign.h"
#include "orchestrator/search/campaign/trials.h"
#include "orchestrator/search/shrink/investigation.h"

namespace search {

// Progress on stderr. On a terminal each text replaces the last one.
// Elsewhere it is printed at growing intervals.
class StatusLines {
 public:
  // With `json`, other lines come too often to redraw between them.
  explicit StatusLines(bool json);
  bool is_due() const;
  void show(const std::vector<std::string>& lines);
  void erase() const;

 private:
  bool redraws_;
  raft::Time began_;
  raft::Time next_;
};

// The campaign together with the seeds that are running. Times are in seconds.
std::vector<std::string> soak_status(const Campaign& campaign, const TrialProgress& running,
                                     double elapsed, std::optional<double> left,
                                     const std::string& last_violation);

// "0:12:07 of 8:00:00, 85 restarts, 7,210 operations", for a single seed.
std::string one_run_status(const TrialProgress& running, raft::Duration length);
// What a run survived until a signal ended it.
std::string interrupted_text(std::uint64_t seed, const Trial& trial, bool has_details);
// A warning that names those of the faults that took no effect in any seed, or nothing.
std::string faults_without_effect_text(const Campaign& campaign, std::vector<std::string> faults);
// The commands that show a kept run.
std::string reading_text(const std::string& folder);

// "  slow: seed 7 for 0:45". The ages are by seed.
std::string slow_seeds_line(const std::map<std::uint64_t, raft::Duration>& ages);

std::string soaked_json(std::uint64_t seed, const Trial& trial);

// The account of a run that did not pass, and where its evidence is.
std::string failure_text(const Trial& trial, const SearchOptions& options);

// "16 seeds in 1:00 (16 a minute): 15 passed, 1 failed, 0 unknown"
std::string totals_text(const Campaign& campaign);
// A sentence each: what the seeds did, their workloads, and the documented behaviour.
std::vector<std::string> facts_of(const Campaign& campaign);
// What happened in a soak of servers, and what never did.
std::string events_table(const Campaign& campaign);
// "3 7 8 12 20 ..."
std::string seeds_text(const Group& group);

// The exit code for the seeds that the campaign counts. Known failures do not change it.
int exit_code_of(const Campaign& campaign);

struct SummaryParts {
  bool has_totals = true;
  bool has_details = true;
};

// Prints the totals, the coverage and the groups, and writes the coverage to a file unless its path
// is empty. Returns the exit code.
int summarize(const Campaign& campaign, const std::filesystem::path& coverage,
              report::ConsoleLog& console, SummaryParts parts = {});

}  // namespace search
