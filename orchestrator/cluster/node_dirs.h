// SPDX-License-Identifier: Apache-2.0
// What the hosts of a scenario see of the machine (node/hosts/server/lifecycle/private_dirs.h).
#pragma once

#include <string>
#include <vector>

#include "node/hosts/server/lifecycle/private_dirs.h"
#include "orchestrator/scenario/scenario.h"

namespace cluster {

// Of the node's next start. The kind's folder and the programs stay visible. Any other word of a
// command may name the server's data, which must not reach the machine.
node::PrivateDirs private_dirs_of(const scenario::Scenario& scenario, raft::NodeId node);

// The scenario as a cluster runs it. If it has tests, the client host has settings like a node: the
// environment of the kind, and a /tmp of its own, so that concurrent runs do not meet there.
scenario::Scenario with_client_host(scenario::Scenario scenario);

// For the node's supervisor, which outlives a change of its kind.
std::vector<std::string> all_private_dirs(const scenario::Scenario& scenario, raft::NodeId node);

}  // namespace cluster
