// SPDX-License-Identifier: Apache-2.0
// The decisions on the four workloads, and what they have in common: each finds all breaches of its
// rules, fails for those that the kind's promises forbid, and measures the others.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/checks/verdict.h"
#include "orchestrator/checks/workloads/picture.h"
#include "orchestrator/checks/workloads/record.h"

namespace checks::workloads {

struct Rule {
  // "Lost write: an acknowledged write is never lost." With `counted` it has twelve words or more,
  // since these make the signature of a failure in a soak.
  std::string_view text;
  std::string_view counted;  // completes "312 of 2,040 ..."
};

struct Breach {
  raft::Time at{};    // of the write, the grant or the event that suffered
  raft::Time seen{};  // when a client had the proof
  std::string account;
  std::vector<evidence::Where> lines;  // the first wrong one first
  bool allowed = false;                // by the kind's promises
  std::string after{};                 // the event that allows it, if it needs one

  // Null changes nothing.
  void allow_after(const Excuses::Excuse* excuse);
  Tone tone() const { return allowed ? Tone::documented : Tone::wrong; }
};

struct Findings {
  std::string violation;  // empty if there is none
  std::vector<evidence::Where> lines;
  std::vector<Amount> documented;
  std::string saw;
  std::string unknown;  // why a run without a violation has not passed
  Picture picture;

  // Call it for the gravest rule first: the first forbidden breach heads the violation. `of` is the
  // number of things that could have broken the rule.
  void weigh(const Record& record, const Rule& rule, std::uint64_t of,
             std::vector<Breach> breaches);
};

Findings decide_set(const Record& record);
Findings decide_transactions(const Record& record);
Findings decide_locks(const Record& record);
Findings decide_watch(const Record& record);

using Decision = Findings (*)(const Record&);
// Null if the workload has no check of its own.
Decision decision_on(std::string_view workload);

}  // namespace checks::workloads
