// SPDX-License-Identifier: Apache-2.0
// Runs a recorded scenario again, and hands control to the caller between two events.
#pragma once

#include <functional>

#include "orchestrator/cluster/simulated_cluster.h"
#include "orchestrator/debugging/stop.h"
#include "orchestrator/engine/monitor/resource_recorder.h"
#include "orchestrator/engine/stored/run_comparison.h"
#include "orchestrator/run/runner.h"

namespace debugging {

// The runner sees the same events at the same times as in the recorded run, because each pause lies
// within one of its calls of next(). Nothing is judged.
class Replay final : public cluster::SimulatedCluster, private run::RunObserver {
 public:
  // Gets control at each pause, and returns the time of the next one. It is told if the scenario is
  // over, and must not return then.
  using OnPause = std::function<raft::Duration(bool has_ended)>;

  // `scenario` has its real times, and outlives this object.
  Replay(const Recording& recording, const scenario::Scenario& scenario,
         const evidence::RunFolder& folder);

  // A pause at a time comes after all events of that time. The first one comes before any.
  void run(OnPause on_pause);
  raft::Duration elapsed() const { return now() - start_; }
  // The first difference from the recorded run since the last call.
  std::optional<engine::Divergence> compare();

  cluster::Event next(raft::Time deadline) override;
  void shut_down() override { on_pause_(true); }

 private:
  void on_event(const run::RunEvent&, raft::Duration, raft::Duration, raft::Time) override {}
  void on_progress(const run::Counts&, raft::Duration) override {}
  bool violation_found() override { return false; }

  const raft::Time start_;
  engine::LogComparison logs_;
  engine::ResourceRecorder resources_;  // the thresholds need its samples
  run::Runner runner_;
  OnPause on_pause_;
  raft::Time pause_at_{-1};
};

}  // namespace debugging
