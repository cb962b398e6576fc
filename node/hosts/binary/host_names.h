// SPDX-License-Identifier: Apache-2.0
// The host name of a node, and the names of the other nodes. They exist in namespaces of this
// process alone, and nothing outside changes.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "raft/types.h"

namespace node {

// Writes the names of the nodes and those of the machine to `file`, and shows it as /etc/hosts.
// Returns why that is not possible, or nothing. Call it after enter_network_namespace(), and before
// the process starts threads.
std::string enter_host_names(raft::NodeId self, std::uint64_t nodes,
                             const std::filesystem::path& file);

}  // namespace node
