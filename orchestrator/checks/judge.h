// SPDX-License-Identifier: Apache-2.0
// Judges a run by the evidence in its folder and by nothing else. This works after the run, and
// also during it, so that the orchestrator can stop the run at the first violation.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/protocol/test_case.h"
#include "orchestrator/catalog/points.h"
#include "orchestrator/checks/growth.h"
#include "orchestrator/checks/operations.h"
#include "orchestrator/evidence/events.h"
#include "orchestrator/policy/verdict.h"
#include "orchestrator/replay/horizon.h"

namespace evidence {
class MemoryLogs;
}

namespace checks {

// The five numbers that the tests of Raft's teaching labs print.
struct Numbers {
  double seconds = 0;  // duration by the run's clock
  unsigned peers = 0;
  std::uint64_t messages = 0;   // sent between nodes
  std::uint64_t bytes = 0;      // in these messages
  std::uint64_t committed = 0;  // log entries
};

// A failure that was found by simulation is run again on real processes: `confirmed` of `runs` runs
// failed in the same way.
struct Confirmation {
  unsigned confirmed = 0;
  unsigned runs = 0;
};

// One fact on the way to a server's failure (report/why/). No verdict depends on it.
struct Clue {
  enum class Source : std::uint8_t {
    wire,     // the decoded messages; only these have an id, a node and a line
    clerks,   // the traces of a kind's own clerks
    program,  // where its nodes wait, which of their calls fail, and what they have stored
    stacks,
    traceback,
    output,  // of servers and drivers
    harness,
    kind,    // its note on the check that failed
    caveat,  // its note on the run's faults, or on what was not checked
  };

  std::string id;       // "lagging"; docs/reference/wire.md lists them
  raft::NodeId node;    // that it is about; may be none
  raft::Duration at{};  // since the start of the run
  evidence::Where line{};
  std::string text{};
  Source source = Source::wire;
  std::string identity{};  // of a traceback that came before the failure: alike in all runs
};

struct Result {
  Verdict verdict = Verdict::unknown;
  std::vector<CheckResult> checks;  // first those of the scenario, in the order of check_names()
  Numbers numbers;
  std::string scenario;
  std::uint64_t seed = 0;
  std::string cluster;    // "processes" or "simulated"
  std::string run_again;  // the command that repeats the run; empty if the evidence lacks it
  std::string commit;     // the source commit of the squall that ran it; empty if unknown
  std::optional<Confirmation> confirmation{};
  std::vector<Growth> growth{};  // notes, on which the verdict does not depend
  Operations operations{};
  std::vector<node::TestCase> tests{};  // of the user's suites, by name
  PointCounts points{};
  std::string system{};         // for people: "etcd 3.4.23"; empty for squall-node
  std::vector<Clue> why{};      // in the order of time
  bool is_not_reached = false;  // it is unknown only because it has missed a premise or a point
  std::string ended{};          // the reason in the run_ended line; empty without one
};

enum class Depth : std::uint8_t {
  evidence,
  files,  // adds the check `files`, which reads the nodes' disks as they are after the run
};

// Uses the checks that the run's run_started line names, or all checks if it names none.
class Judge {
 public:
  // Remembers `remembered` entries and answers at least, see replay/horizon.h. Throws
  // std::runtime_error if the folder does not hold a run.
  explicit Judge(const std::filesystem::path& folder, Depth depth = Depth::evidence,
                 std::size_t remembered = replay::kRemembered);
  // Judges what `logs` has published.
  explicit Judge(evidence::MemoryLogs& logs);
  ~Judge();

  // Passes each event to `observer` too, which must outlive the judge. Call it before look().
  void also_notify(evidence::Observer& observer);
  // Reads the lines written since the last call. Returns the names of all checks that have failed.
  const std::vector<std::string>& look();
  // Does part of the next look() early. The files must hold all lines from before `written`.
  void read_before(evidence::Time written);
  // Call it once, when the run has written its last line.
  Result finish();

 private:
  friend bool will_fail_to_progress(const std::filesystem::path& folder);

  class Impl;
  std::unique_ptr<Impl> impl_;
};

// Judges a finished run. Throws std::runtime_error if the folder does not hold a run.
Result judge(const std::filesystem::path& folder, Depth depth = Depth::evidence);

// Whether liveness or convergence fails on a run that has ended, and whose nodes are still up. It
// is a forecast: the verdict needs the lines of the shutdown too.
bool will_fail_to_progress(const std::filesystem::path& folder);

}  // namespace checks
