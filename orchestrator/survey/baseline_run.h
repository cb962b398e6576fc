// SPDX-License-Identifier: Apache-2.0
// The run whose traffic shows a server's protocol (node/wire/rpc/survey.h), and whose probes show
// what its replies to a client mean (node/client/probe.h): a few writes without any fault, a pause,
// and then a cut that makes the others elect a new leader. Nothing is judged.
#pragma once

#include <map>

#include "node/wire/rpc/survey.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/scenario/kinds/kind.h"
#include "orchestrator/survey/connectivity.h"

namespace engine {

struct BaselineRun {
  int exit_code = 0;
  bool was_too_slow = false;
  std::map<node::Port, node::rpc::Traffic> traffic{};  // by port; none is empty
  std::map<node::Port, std::string> problems{};        // such as TLS
  std::vector<std::string> samples{};                  // of replies to the client, as its arguments
};

// It is stretched by `time_scale`.
BaselineRun run_quietly(scenario::NodeKind kind, unsigned nodes, unsigned time_scale,
                        bool simulate);
// The control run of node/wire/rpc/mapping/by_values.h. Precondition: the kind takes requests.
BaselineRun run_controls(scenario::NodeKind kind, unsigned nodes, unsigned time_scale,
                         bool simulate, unsigned more_writes);
// A follower is killed, misses a snapshot, and restarts; one without a disk is only cut off. With
// `after_failover` it is the leader, and the snapshot has a later index and term. Precondition:
// can_provoke_snapshot(kind).
BaselineRun run_past_snapshot(scenario::NodeKind kind, unsigned nodes, unsigned time_scale,
                              bool simulate, bool after_failover);
// With few enough writes for a survey.
bool can_provoke_snapshot(const scenario::NodeKind& kind);

// Starts the nodes without a client, in real time, and watches what they dial and look up.
// `exit_code` is that of this run.
ConnectivityDiagnosis diagnose_connectivity(const scenario::NodeKind& kind, unsigned nodes,
                                            int& exit_code);

// Runs it without output, in a folder that is gone after `read`.
FinishedRun run_for_survey(const scenario::Scenario& scenario, ScenarioRunOptions options,
                           const std::function<void(const evidence::RunFolder&)>& read = {});

}  // namespace engine
