// SPDX-License-Identifier: Apache-2.0
// The host name of a node, and the names of the other nodes. They exist in namespaces of this
// process alone, and nothing outside changes.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "raft/types.h"

namespace node {

// The content of /etc/hosts for a node: the nodes, and then the lines of the machine's own file.
std::string hosts_text(std::uint64_t nodes, std::string_view of_machine);

// Writes that text to `file`, and shows it as /etc/hosts. Returns why that is not possible, or
// nothing. Call it after enter_network_namespace(), and before the process starts threads.
std::string enter_host_names(raft::NodeId self, std::uint64_t nodes,
                             const std::filesystem::path& file);

}  // namespace node
