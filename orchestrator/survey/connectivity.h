// SPDX-License-Identifier: Apache-2.0
// Explains why the nodes of a server do not meet: the addresses that they dial and the names that
// they look up in vain, with the line of the kind file that gives them these.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/output/line_facts.h"
#include "orchestrator/scenario/kinds/kind.h"

namespace engine {

struct ConnectivityDiagnosis {
  std::string text{};                // empty if there are none
  std::vector<std::string> lines{};  // for the kind file, which `text` ends with
};

// The ports that differ between the nodes, if all have equally many. A node's lowest such port is
// taken to have the same job as the lowest one of each other node, and so on.
using PortsOfNodes = std::map<raft::NodeId, std::set<std::uint16_t>>;
std::vector<node::Port> per_node_ports(const PortsOfNodes& used);

// By node: where it listens, what it dials, and what it looks up.
using NetworkUses = std::map<raft::NodeId, std::vector<node::LineFacts>>;
ConnectivityDiagnosis connectivity_in(const NetworkUses& uses, const scenario::NodeKind& kind,
                                      unsigned nodes);

}  // namespace engine
