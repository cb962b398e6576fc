// SPDX-License-Identifier: Apache-2.0
// The private folders of a scenario's nodes (node/hosts/binary/private_dirs.h).
#pragma once

#include <string>
#include <vector>

#include "node/hosts/binary/private_dirs.h"
#include "orchestrator/scenario/scenario.h"

namespace cluster {

// Of the node's next start. The kind's folder and the programs stay visible. Any other word of a
// command may name the server's data, which must not reach the machine.
node::PrivateDirs private_dirs_of(const scenario::Scenario& scenario, raft::NodeId node);

// For the node's supervisor, which outlives a change of its kind.
std::vector<std::string> all_private_dirs(const scenario::Scenario& scenario, raft::NodeId node);

}  // namespace cluster
