// SPDX-License-Identifier: Apache-2.0
// The outages, maintenance actions and decoded traffic of a campaign, summed over its seeds.
#pragma once

#include "orchestrator/checks/operations.h"

namespace search {

// How many faults of one type were followed by an outage of about one length.
struct RecoveryCount {
  std::string fault;
  std::uint64_t ms = 0;  // to two digits, so that a long campaign has few of these
  std::uint64_t count = 0;
};

struct Recoveries {
  checks::Outage longest{};
  std::uint64_t longest_seed = 0;
  std::vector<RecoveryCount> counts{};  // sorted
  std::map<std::string, checks::ActionCount> actions{};
  checks::WireCoverage wire{};
  // By reason and rule: the number of seeds in which the rule was suspended.
  std::map<std::string, std::map<std::string, std::uint64_t>> suspended{};
  checks::FaultCounts effects{};
  checks::Restarts restarts{};

  static Recoveries of_run(const checks::Operations& operations, std::uint64_t seed);
  void add(const Recoveries& more);
  // Whether an action has never worked, although it had its chances.
  bool has_broken_action() const;
  // "kill 0.2/1.4": the median and the worst in seconds. The worst fault comes first.
  std::vector<std::string> times_by_fault() const;
  // "kill 12". The rarest fault comes first.
  std::vector<std::string> effects_by_fault() const;
  // For the summary. The notes are what a reader of a pass must not miss.
  std::vector<std::string> facts() const;
  std::vector<std::string> notes() const;
};

}  // namespace search
