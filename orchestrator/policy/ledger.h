// SPDX-License-Identifier: Apache-2.0
// What a check has judged, and what it could not judge. A rule that the kind should get is switched
// off only by an entry here, so every report can name it.
#pragma once

#include <string_view>
#include <vector>

#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/policy/verdict.h"

namespace checks {

class Ledger {
 public:
  // The rule is listed even if the run never gives it an occasion.
  void list(const Rule& rule) { entry_of(rule); }
  void count(const Rule& rule, std::uint64_t times = 1) { entry_of(rule).judged += times; }
  void count(std::initializer_list<const Rule*> rules, std::uint64_t times);
  // An occasion on which the server had to act to keep the rule.
  void note_chance(const Rule& rule, bool is_broken) {
    ++entry_of(rule).chances;
    entry_of(rule).breaches += is_broken ? 1U : 0U;
  }
  void allow(const Rule& rule, std::string_view what, std::uint64_t times = 1);
  // Returns whether the rule applies. If not, its entry says why.
  bool admits(const Rule& rule, const node::Terms& terms);
  // `since` counts from the start of the run. The earliest reason stands.
  void suspend(const Rule& rule, raft::Duration since, std::string_view reason);

  // Whether a rule was suspended, and none was ever judged.
  bool is_suspended_throughout() const;
  const std::vector<LedgerEntry>& entries() const { return entries_; }

 private:
  LedgerEntry& entry_of(const Rule& rule);

  std::vector<LedgerEntry> entries_;
};

// The entries of all checks. Each check also has one under its own name.
std::vector<LedgerEntry> ledger_of(const std::vector<CheckResult>& results);

// One line for each reason: "not judged from 4.1 s, because ...: commit_safety.no_quorum". That
// includes the rules that a weaker promise rules out, but not those that few kinds promise.
std::vector<std::string> suspension_notes(const std::vector<LedgerEntry>& ledger);
// One line for each rule: "liveness.unavailable allowed failed requests to ...".
std::vector<std::string> allowance_notes(const std::vector<LedgerEntry>& ledger);

}  // namespace checks
