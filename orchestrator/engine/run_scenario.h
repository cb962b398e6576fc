// SPDX-License-Identifier: Apache-2.0
// Runs one scenario on one cluster: makes the run's folder, plays the scenario, checks the evidence
// while the run goes on, and writes the result.
#pragma once

#include <atomic>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "orchestrator/checks/judge.h"
#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/report/account.h"
#include "orchestrator/report/console_log.h"
#include "orchestrator/run/fork.h"
#include "orchestrator/run/tally.h"
#include "orchestrator/scenario/scenario.h"

namespace run {
class Player;
}  // namespace run

namespace engine {

// Which runs' folders remain on disk. The folder of a run with a harness error always remains.
enum class Keep : std::uint8_t {
  always,
  failed,  // those of runs that did not pass
  never,
};

// The state of a run in progress. Another process may read it at any time.
struct RunProgress {
  enum class Phase : std::uint8_t { starting, steps, finishing, judging };
  std::atomic<Phase> phase{};
  std::atomic<int> step{};
  std::atomic<std::uint64_t> leader{};  // 0: none
  std::atomic<std::uint64_t> term{};    // the latest one with a leader
  std::atomic<std::uint64_t> committed{};
  std::atomic<std::uint64_t> faults{};  // begun so far
  std::atomic<double> seconds{};        // by the run's clock
};

struct ScenarioRunOptions {
  bool simulate = false;
  bool encoded = false;  // simulated nodes serialize their messages
  std::filesystem::path out = "runs";
  Keep keep = Keep::always;
  std::string run_again;                   // the command line that repeats this run
  std::string commit = "unknown";          // the commit that squall was built from
  std::vector<std::string> settings{};     // of --set, which tell the run from others of its file
  evidence::Observer* observer = nullptr;  // gets the evidence as the checks do
  std::function<void(int)> on_step{};      // gets its number at once; the observer may lag
  std::optional<run::Fork> fork{};
  run::Player* player = nullptr;    // adds steps while the run goes on
  RunProgress* progress = nullptr;  // receives the progress instead of the console
  bool is_latest = true;            // OUT/latest shall point at the folder if it is kept
  bool needs_files = false;         // see begins_in_memory()
  bool needs_account = true;        // false: a run in memory is not repeated for its files
  bool reads_ahead = true;          // the judge may use a second processor
  // Once it returns true, the run stops as at a violation, and is judged as far as it came.
  std::function<bool()> is_unwanted{};
  // Some checks give their verdict only at the end. If this is set, the evidence so far is judged
  // now and then as if the run had ended, and the run stops once it breaks this rule.
  std::optional<checks::BrokenRule> stops_at{};
  // The steps have little load, and take seconds. A simulation of them that takes far longer is
  // cut: a node that keeps itself busy would stretch it into minutes.
  bool is_brief = false;
  bool finishes_on_sigint = false;  // see run::Runner
  // The runs of one command share these, since a survey takes seconds.
  std::shared_ptr<KindSurveys> surveys = std::make_shared<KindSurveys>();
};

struct FinishedRun {
  int exit_code = kHarnessError;
  std::filesystem::path folder;  // empty if it was deleted, or could not be made
  checks::Result result;
  report::Reason reason;  // why the run did not pass; empty after a pass or a harness error
  // After a failure with files, see explanation.h.
  std::optional<std::vector<std::string>> faults;
  std::vector<std::string> options;  // after the colon of its kind
  std::vector<checks::Clue> clues;
  run::Tally tally;
  std::filesystem::path page;     // report.html of a failed run that is kept; else empty
  std::string error;              // the harness error; empty if there was none
  bool has_endless_step = false;  // the error is a node::EndlessStep
  int unmet_line = 0;         // in the scenario file, of an expectation that was not met; 0: none
  bool was_too_slow = false;  // the simulation was cut for its real time
  bool has_begun_steps = false;
  bool is_beyond_kind = false;      // the nodes cannot do what a premise asks
  bool has_finished_early = false;  // after SIGINT; `exit_code` is that of its verdict
};

// Why the run did not pass, untruncated.
std::string full_cause(const FinishedRun& run);

// Reports failures of the environment in FinishedRun::error and throws nothing for them.
FinishedRun run_scenario(const scenario::Scenario& scenario, const ScenarioRunOptions& options,
                         report::ConsoleLog& console);

// Whether the run hands its events to the checks in memory. That is several times faster, and
// possible if its folder is not wanted after a pass. Any other result runs again with files.
bool begins_in_memory(const scenario::Scenario& scenario, const ScenarioRunOptions& options);

// The documented behaviour of the kinds that may explain a failure of this scenario, as lines.
std::string caveats_text(const scenario::Scenario& scenario);

// Points the link OUT/latest at this folder. Prints a warning if that fails: no verdict depends on
// it.
void update_latest(const std::filesystem::path& out, const std::filesystem::path& folder,
                   report::ConsoleLog& console);

}  // namespace engine
