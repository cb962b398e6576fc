// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/supervisor/sync_watch.h"

namespace cluster {

// The syncs that the checks of decoded traffic need. A supervisor outlives a change of its node's
// kind, so it watches the log files of all kinds.
inline supervisor::SyncWatch log_syncs_of(const scenario::Scenario& scenario,
                                          const evidence::RunFolder& folder, raft::NodeId node) {
  if (!scenario::offers(scenario, scenario::can::kWire) || node == node::kClientHost) return {};
  supervisor::SyncWatch watch{folder.node_syncs(node)};
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario)) {
    const std::vector<std::string>& own = kind->server().spec.wire.log_files;
    watch.files.append_range(own);
    if (own.empty()) watch.files.emplace_back("*");
  }
  return watch;
}

}  // namespace cluster
