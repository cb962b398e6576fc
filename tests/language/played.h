// SPDX-License-Identifier: Apache-2.0
// Simulates a scenario, judges it, and keeps what the orchestrator recorded.
#pragma once

#include <algorithm>
#include <stdexcept>

#include "orchestrator/checks/judge.h"
#include "orchestrator/cluster/simulated_cluster.h"
#include "orchestrator/run/runner.h"
#include "orchestrator/scenario/reader.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace language {

class Played final : public run::RunObserver {
 public:
  explicit Played(const scenario::ReadResult& read) {
    if (const auto* errors = std::get_if<scenario::Errors>(&read)) {
      throw std::invalid_argument(errors->front().text());
    }
    const auto& scenario = std::get<scenario::Scenario>(read);
    const cluster::TemporaryFolder folder;
    cluster::SimulatedCluster cluster(scenario, evidence::RunFolder{folder.path()});
    run::Runner runner(scenario, cluster, folder.path(), {"simulated", "", ""}, *this);
    runner.run();
    tally = runner.tally();
    for (const checks::CheckResult& check : checks::judge(folder.path()).checks) {
      if (check.verdict == checks::Verdict::fail) failures += check.name + ": " + check.message;
      if (check.verdict == checks::Verdict::unknown) doubts += check.name + ": " + check.message;
    }
  }

  // How many steps began with these words.
  int steps(std::string_view start) const {
    return static_cast<int>(
        std::count_if(steps_.begin(), steps_.end(),
                      [&](const std::string& text) { return text.starts_with(start); }));
  }

  std::string failures;  // of all checks
  std::string doubts;
  std::vector<std::string> decisions;
  run::Tally tally;
  double seconds = 0;  // of the steps
  double commits = 0;  // before the probe of the finish

 private:
  void on_event(const run::RunEvent& event, raft::Duration since_start, raft::Duration,
                raft::Time) override {
    if (const auto* step = run::get_event<run::StepFired>(event)) {
      steps_.push_back(step->text);
    } else if (const auto* decided = run::get_event<evidence::Decided>(event)) {
      decisions.push_back(decided->text);
    } else if (run::get_event<run::Finishing>(event)) {
      seconds = std::chrono::duration<double>(since_start).count();
    } else if (const auto* probe = run::get_event<run::ProbeCommitted>(event)) {
      commits = static_cast<double>(probe->log_index.value - 1);
    }
  }
  void on_progress(const run::Counts&, raft::Duration) override {}
  bool violation_found() override { return false; }

  std::vector<std::string> steps_;
};

}  // namespace language
