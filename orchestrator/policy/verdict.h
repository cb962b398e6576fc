// SPDX-License-Identifier: Apache-2.0
// The result of a check and the verdict on a run.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/evidence/where.h"
#include "raft/types.h"

namespace checks {

enum class Verdict : std::uint8_t {
  pass,
  fail,            // the system violated a rule
  unknown,         // evidence is missing, the run was cut short, or there was nothing to see
  not_applicable,  // the run has nothing that the check judges
};
const char* name_of(Verdict verdict);  // as in result.json
std::optional<Verdict> verdict_from(std::string_view name);

// A node involved in a violation, and when. It may have no log line that shows the violation.
struct Involved {
  raft::NodeId node;
  raft::Time at{};
};

// Behaviour that the kind documents, measured in place of a failure.
struct Amount {
  std::string what;  // completes "312 of 2,040 ...": "acknowledged writes lost"
  std::uint64_t count = 0;
  std::uint64_t of = 0;
  std::string detail{};  // "between 4.1 s and 6.0 s"
};

// What identifies a failure, whatever its message says.
struct BrokenRule {
  std::string rule;      // a stable id, such as "set.lost_write"
  std::string detail{};  // tells bugs with the same rule apart: a crash's panic and top frame
  friend bool operator==(const BrokenRule&, const BrokenRule&) = default;
};

// Violations of one rule that do not fail the run, and the excuse that explains them.
struct Excused {
  std::string rule;
  std::string excuse;      // a stable id, such as "power_loss"
  std::string fault{};     // "the power loss of n2"; empty if the excuse needs no fault
  evidence::Where line{};  // of that fault
  std::uint64_t count = 0;

  std::string cause_text() const;  // the fault, or else the excuse in words
};

// An excuse, or the extension of a limit, without which a rule would have been broken or unproven.
struct Allowance {
  std::string what;  // completes "allowed ...": "more time for n3, which was receiving a snapshot"
  std::uint64_t count = 1;
};

// What became of one rule in a run (ledger.h).
struct LedgerEntry {
  std::string rule;
  std::uint64_t judged = 0;  // so many times
  std::string reason{};      // why it was first suspended; empty if it never was
  double since = 0;          // the time of that, in seconds
  std::vector<Allowance> allowed{};
  // Why the terms of the run rule it out, and the field that says so (rule_status.h).
  std::string why_inapplicable{};
  std::string evidence{};
  bool is_optional = false;
  // For the survey, and not stored: see Ledger::note_chance().
  std::uint64_t chances = 0;
  std::uint64_t breaches = 0;

  bool is_broken_routinely() const { return 2 * breaches > chances; }
  bool is_suspended() const { return !reason.empty(); }
  // What a summary says about the rule; empty if it says nothing.
  const std::string& why_unchecked() const {
    return is_suspended() || is_optional ? reason : why_inapplicable;
  }
  const char* state() const {
    if (is_suspended()) return "suspended";
    return judged > 0 ? "judged" : "not_applicable";
  }
};

using FaultCounts = std::map<std::string, std::uint64_t>;  // by the name of the fault: "kill"

struct CheckResult {
  std::string name;
  Verdict verdict = Verdict::unknown;
  std::string saw;                     // the basis of the verdict: "3 leaders in 3 terms"
  std::string message;                 // fail and unknown: the reason
  std::vector<evidence::Where> lines;  // fail: the lines that prove it, the first wrong one first
  std::vector<Involved> involved{};    // fail: other nodes whose logs help to understand it
  std::vector<Amount> documented{};
  std::vector<BrokenRule> broken{};  // fail: never empty; `message` is about the first one
  std::vector<Excused> excused{};
  std::vector<LedgerEntry> ledger{};
  // fail: the evidence for the others of `broken`, each as if it had failed alone.
  std::vector<CheckResult> further{};
  std::uint64_t judged = 0;  // how many things the check has judged
  std::string gist{};        // a one-line form of `message`, or empty. It is not stored
  FaultCounts effects{};     // the faults that the check has seen take effect. Nor is this
};

// `fail` if a check failed; otherwise `unknown` if a check is unknown or none passed.
Verdict overall(const std::vector<CheckResult>& results);

}  // namespace checks
