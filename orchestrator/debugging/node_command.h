// SPDX-License-Identifier: Apache-2.0
// Runs a command or a shell on a stopped node: in its namespaces, and in the folder with its files.
// The command is not under the scheduler. While it waits on a socket, the nodes run, so that the
// server can answer. The scenario stands still, and its faults stay in force.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/cluster/simulated_cluster.h"
#include "orchestrator/inspect/inspector.h"

namespace debugging {

// Without `words`, it runs the user's shell. Returns the exit code.
int run_on_node(cluster::SimulatedCluster& cluster, inspect::Inspector& inspector,
                raft::NodeId node, const std::vector<std::string>& words);

}  // namespace debugging
