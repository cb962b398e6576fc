// SPDX-License-Identifier: Apache-2.0
// What a check reports: each violation as a value, with the facts by which policy/ decides whether
// anything excuses it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/disk/faults.h"
#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/policy/verdict.h"

namespace checks {

// One way to count the violations of a rule.
struct Metric {
  const Rule* rule = nullptr;
  std::string_view title;           // "Lost write"; empty if each account states the rule
  std::string_view counted;         // completes "312 of 2,040 ..."; unique within its check
  std::string_view special_case{};  // replaces the rule's statement in a message
};

// A BrokenRule that names its rule by the constant, so that a misspelt one does not compile.
struct Offence {
  Offence(const Rule& broken, std::string its_detail = {})
      : rule(&broken), detail(std::move(its_detail)) {}

  const Rule* rule;
  std::string detail;
};

// A write, a grant or a transaction that took effect.
struct Write {
  raft::Time began{};
  raft::NodeId node{};  // that its client asked

  friend auto operator<=>(const Write&, const Write&) = default;
};

// Something came too late or too early.
struct Timing {
  raft::Time since{};       // the start of the wait or the lease
  raft::Duration margin{};  // by how much it missed its limit; 0: the wait ended at the limit
};

struct Violation {
  Offence broken;
  std::string account;                   // the nodes, operations and values, in words
  std::vector<evidence::Where> lines{};  // that prove it, the first wrong one first
  raft::Time seen{};                     // when the proof was complete
  std::vector<Involved> nodes{};         // that gave the wrong answer, or whose logs help

  std::string_view counted{};  // of its Metric; empty if it is not counted
  raft::Time subject_at{};     // of the affected write, grant or event
  // The violation would follow if the system had forgotten this write, and perhaps earlier ones.
  std::optional<Write> missing{};
  std::optional<Timing> late{};
  std::optional<Timing> early{};
  node::DiskExcuse stopped_by = node::DiskExcuse::none;  // of a process that ended
  std::vector<std::string> explained_by{};  // the faults after which its kind allows it
  bool needs_whole_evidence = false;        // a line that is missing could refute it
  bool misses_only_that = false;  // the loss of later writes than `missing` would not explain it
  bool is_of_local_copy = false;  // of the first of `nodes`
  bool is_of_one_step = false;    // which is wrong whatever any disk has lost before
  bool is_memory_fault = false;   // the process ended by SIGSEGV or the like
  std::optional<raft::Time> acknowledged{};  // when `missing` was, if no other loss would do
  // A read that began then, and that cannot be stale, had what the wrong answer lacks.
  raft::Time last_read_at = raft::Time::min();
  raft::NodeId last_read_on{};  // 0: it may have been a deposed leader
};

// How often a rule could have been broken.
struct Tally {
  Metric metric;
  std::uint64_t of = 0;
  bool shows_zero = false;  // if the kind's promises allow violations, and there were none
};

// All that a check has found.
struct Findings {
  std::string saw{};               // the basis of the verdict; if empty, the verdict is unknown
  std::string unknown{};           // why a run without a violation has not passed
  bool applies = true;             // false: the run has nothing that the check judges
  std::vector<Amount> measured{};  // behaviour that the model allows, and a stronger one would not
  std::vector<Violation> violations{};
  std::vector<Tally> tallies{};  // the most severe rule first
  std::uint64_t judged = 0;      // for a check that judges its rules as a whole, or has none
  std::vector<std::pair<const Rule*, std::string>> allowed{};  // see Allowance
  std::string gist{};  // `unknown` in one line, if cutting it would lose the cause
  FaultCounts effects{};
};

}  // namespace checks
