// SPDX-License-Identifier: Apache-2.0
// What a suite has shown: its failures by cause, Raft's rules, and what did not run. Pure.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/engine/suite/comparison.h"
#include "orchestrator/engine/suite/failure_causes.h"
#include "orchestrator/engine/suite/handler_table.h"
#include "orchestrator/engine/suite/suite_report.h"
#include "orchestrator/scenario/kinds/missing_lines.h"

namespace engine {

// By the most specific of the scenario's tags.
std::string topic_of(const std::vector<std::string>& tags);

struct SuiteSummary {
  enum Outcome : std::uint8_t { kFailed, kUndecided, kNotReached, kPassed, kSkipped };
  static constexpr std::array<std::string_view, 5> kOutcomeNames{"failed", "unknown", "not reached",
                                                                 "passed", "skipped"};
  static constexpr std::string_view kDoubt =
      "* A scenario that aims at this rule failed, perhaps because of another rule.";
  using Counts = std::array<std::size_t, 5>;  // by Outcome

  // A scenario counts once, with the worst outcome of its runs.
  struct Case {
    std::string path;
    std::string name;
    std::string topic;
    Outcome outcome = kPassed;
    std::string reason{};
    std::string folder{};              // of that run; empty if it was not kept
    std::vector<std::string> rules{};  // that it has broken, the cause first
    std::optional<double> seconds{};   // of wall time, of that run
    bool has_run = false;
    std::string run_again{};
    checks::PointCounts named{};  // as in the figures of that run
    checks::PointCounts reached{};
    std::vector<std::string> varied{};  // the settings of its variant in a comparison
    std::size_t runs = 0, passed_runs = 0;
    bool is_known = false;  // so are all its failures
  };
  struct RuleRow {
    const checks::RaftRule* rule = nullptr;
    std::uint64_t held = 0;
    std::uint64_t violations = 0;       // runs
    std::uint64_t failed_attempts = 0;  // runs that aimed at the rule, and broke any
    std::uint64_t unjudged = 0;         // times that it was exercised, but waived or suspended
    std::uint64_t missed_attempts = 0;  // runs that aimed at the rule, and were not reached

    // Its scenarios apply to the kind, and yet no run has shown that it holds.
    bool is_untested() const { return missed_attempts > 0 && held + violations + unjudged == 0; }
    bool is_in_doubt() const { return violations == 0 && failed_attempts > 0; }
    bool was_never_exercised() const { return held + violations + failed_attempts + unjudged == 0; }
    bool has_held() const { return held > 0 && violations + failed_attempts == 0; }
    std::string status() const;
  };
  struct Topic {
    std::string name;
    Counts counts{};
  };
  struct Skips {
    std::string keys;  // empty: no key of the kind's file would help
    std::size_t count = 0;
  };

  // A run that was not reached adds nothing to `its_exit_code`. Such runs make the suite unknown
  // only if a rule that they aim at was exercised in no run, or if no run has a verdict.
  SuiteSummary(const RunRecords& runs, const std::vector<SkippedScenario>& skipped,
               int its_exit_code);

  // The total is that of the scenarios which were to run.
  // "130 of 133 passed, 1 failed, 1 unknown, 1 not reached; 90 skipped"
  // If scenarios were repeated, it begins with their runs: "5 of 6 runs passed. By scenario: ..."
  std::string score() const;

  int exit_code = kPass;
  std::string system;       // "etcd 3.4.23"
  std::vector<Case> cases;  // the worst first
  std::vector<FailureCause> causes;
  checks::PointCounts reached;
  std::vector<RuleRow> rules;  // empty if the kind shows neither messages nor transitions
  HandlerTable handlers;
  std::vector<Topic> topics;
  Counts totals{};
  std::size_t skipped_midway = 0;  // of totals[kSkipped]: these had a run
  std::size_t not_run = 0;         // scenarios whose turn did not come; they have no case
  std::size_t runs_made = 0, runs_passed = 0;
  std::vector<Skips> skips;  // the largest first
  Comparison comparison;
  std::vector<std::string> notes;
  std::vector<scenario::MissingLine> missing_lines;  // of the one kind that the suite has tested
  std::string run_failures;                          // the command; empty if there are none
};

// Nothing proves that one rule broke because another did.
inline constexpr std::string_view kConsequence = "perhaps as a consequence";
inline constexpr std::string_view kAfterException = "after a server's exception";

// The rule, one example with its evidence, its consequences, and the command that repeats it.
std::string text_of_failure(const FailureCause& cause);

// A line with the command that runs the failures again; empty without one.
std::string run_failures_line(const SuiteSummary& summary);
// With `is_brief` the runs had no lines of their own, and the topics are left out.
std::string summary_text(const SuiteSummary& summary, bool is_brief);
std::string summary_markdown(const SuiteSummary& summary);

}  // namespace engine
