// SPDX-License-Identifier: Apache-2.0
// The texts about many runs: for people, for JUnit readers and for GitHub Actions. Those of the
// last two have no secret of this command (known_secrets.h).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/protocol/test_case.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/engine/suite/known_failures.h"
#include "orchestrator/engine/suite/sweep_points.h"
#include "proxy/wire/json.h"

namespace engine {

// A finished run, without its evidence.
struct RunRecord {
  std::string path;  // of the scenario's file
  std::string scenario;
  std::uint64_t seed = 0;
  std::string run_again{};
  // What the clients have seen in a run that has reached its end.
  struct Service {
    std::optional<double> outage_seconds{};  // the longest; nothing without a workload
    bool has_unended_outage = false;
    std::optional<double> failover_seconds{};  // the longest; nothing without one
    std::optional<double> elections{};         // that were won; nothing if the kind shows no leader
    std::optional<double> median_ms{};         // of latencies; these are lower bounds
    std::optional<double> p99_ms{};
    std::optional<double> max_ms{};
    bool may_median_be_more = false;
    bool may_p99_be_more = false;
  };
  struct Figures {
    int exit_code = kHarnessError;
    int line = 0;  // of the step whose expectation was not met; 0: none
    double wall_seconds = 0;
    checks::Numbers numbers{};
    bool is_known = false;  // it failed, and the user has listed all that it broke
    bool has_endless_step = false;
    bool has_begun = true;      // its steps
    bool was_too_slow = false;  // as in FinishedRun
    bool is_skipped = false;    // the nodes have refused a premise as something that they cannot do
    bool is_not_reached = false;  // among several scenarios, which are judged as a whole
    bool shows_commits = true;
    std::size_t steps = 0;  // of its scenario
    checks::PointCounts reached{};
    checks::PointCounts named{};     // 1 for each point of its scenario
    checks::PointCounts unjudged{};  // reached too, but a violation would not have failed the run
    Service service{};
  } figures{};
  std::string check{};       // that decided the verdict; empty after a pass or a harness error
  std::string message{};     // of that check, or the harness error
  std::string folder{};      // empty if it was deleted
  std::string documented{};  // a line for each amount of documented behaviour, and of growth
  std::string name{};        // of its test case; empty: the scenario and the seed
  BrokenRules broken{};
  std::string caveats{};  // the kinds' notes on the faults before its failure
  std::vector<node::TestCase> tests{};
  std::string topic{};
  // The evidence for the first of `broken`, which is the cause.
  struct Proof {
    std::string message{};
    std::string where{};        // the first wrong line: "nodes/n2.jsonl:15"
    std::string clue{};         // of an unmet expectation or a stall: the id of its cause
    std::string on_the_wire{};  // of a wrong answer: the clue that comes closest to its cause
  } proof{};
  std::vector<std::string> exceptions{};  // as in FinishedRun
  std::string system{};                   // "etcd 3.4.23"
  std::string not_understood{};  // its undecoded traffic, or else its most frequent unclear reply
  std::size_t variant = 0;       // its place among those of variants.h
  std::vector<std::string> varied{};
  std::vector<DiskContext> disk_contexts{};  // that a tour has reached (context_runs.h)

  std::string title() const;  // of the scenario and the variant
  bool passed() const { return figures.exit_code == kPass; }
  // What the run adds to the exit code of the command.
  int exit_code() const {
    return figures.is_known || figures.is_skipped || figures.is_not_reached ? kPass
                                                                            : figures.exit_code;
  }
  bool is_new_failure() const { return exit_code() == kFail || exit_code() == kHarnessError; }
};
using RunRecords = std::vector<RunRecord>;

// A scenario that was not run, because it needs something that the kind lacks.
struct SkippedScenario {
  std::string path;
  std::string scenario;
  std::string reason;
  std::string topic{};
  std::string keys{};  // of the kind's file, that would let it run; empty if none would
  std::vector<std::string> varied{};

  std::string title() const;  // of the scenario and the variant
};

// The folder that all the files share, with its last slash; "" if there is none. Without it a path
// is short, and still tells files of one name apart.
std::string common_folder(const std::vector<std::string>& paths);

// "PASS", "FAIL", "UNKNOWN", "HARNESS ERROR" or "INTERRUPTED".
const char* word_for(int exit_code);

// "Passed --  12.4  5   10234   1893321    812  figure 8", as the MIT labs end a test.
// The amounts of documented behaviour follow in lines of their own.
std::string lab_line(const RunRecord& run, bool with_seed);
// One character: ".", "F", "?", "k" for a known failure, "n" if not reached, "s" or "E".
char mark_of(const RunRecord& run);
// Mean and sample standard deviation over the passed runs of each scenario. Empty if no scenario
// ran twice.
std::string statistics_table(const RunRecords& runs);
// A row for each run that did not pass, with its seed and the check that decided it. A name that
// several files have comes with the path.
std::string failures_table(const RunRecords& runs);
std::uint64_t known_among(const RunRecords& runs);
void add_variant(proxy::JsonLine& json, const std::vector<std::string>& varied);
// The contents of the tables as one line of JSON.
std::string summary_json(const RunRecords& runs, std::size_t skipped);
// A test case for each run. `fail` is a failure, a harness error an error, and a run without a
// decision or with a known failure is skipped, as is each of `skipped`.
std::string junit_xml(const RunRecords& runs, const std::vector<SkippedScenario>& skipped = {},
                      const std::string& summary = {});
// The workflow command that marks the scenario's file in a pull request. Empty after a pass.
std::string github_annotation(const RunRecord& run);

// The live table: its heading, and the row of a run in progress.
std::string progress_heading();
std::string progress_row(std::string_view scenario, const RunProgress& progress);

}  // namespace engine
