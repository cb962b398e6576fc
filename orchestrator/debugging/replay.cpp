// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/debugging/replay.h"

#include <algorithm>

#include "orchestrator/debugging/guardian.h"
#include "orchestrator/engine/exit_codes.h"

namespace debugging {

Replay::Replay(const Recording& recording, const scenario::Scenario& scenario,
               const evidence::RunFolder& folder)
    : SimulatedCluster(scenario, folder),
      start_(recording.start),
      logs_(recording.folder, folder.root, engine::logs_of_run(scenario.cluster.nodes)),
      resources_(*this, scenario, folder),
      runner_(scenario, *this, folder.root,
              {"simulated", recording.started.run_again, recording.started.commit,
               recording.started.system},
              *this) {}

void Replay::run(OnPause on_pause) {
  on_pause_ = std::move(on_pause);
  runner_.measure_with(resources_);
  runner_.run();
}

std::optional<engine::Divergence> Replay::compare() {
  runner_.flush_evidence();
  return logs_.compare(now());
}

cluster::Event Replay::next(raft::Time deadline) {
  while (true) {
    cluster::Event event = SimulatedCluster::next(std::min(deadline, pause_at_));
    if (const auto* interrupted = std::get_if<cluster::Interrupted>(&event))
      leave(engine::kSignalled + interrupted->signal);
    if (!std::holds_alternative<cluster::DeadlineReached>(event) || deadline <= pause_at_)
      return event;
    pause_at_ = start_ + on_pause_(false);
  }
}

}  // namespace debugging
