// SPDX-License-Identifier: Apache-2.0
// The host name of a node, and the names of the other nodes. They exist in namespaces of this
// process alone, and nothing outside changes.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>

#include "raft/types.h"

namespace node {

// More names for nodes, each with the name of its node.
using HostAliases = std::map<std::string, std::string>;

// From another mount namespace, the paths of a chroot begin with the chroot's own folder. The disk
// supervisor would then know none of the node's files.
bool paths_change_with_namespace();

// Writes the names of the nodes and those of the machine to `file`. Returns false if that fails.
bool write_host_names(raft::NodeId self, std::uint64_t nodes, const HostAliases& aliases,
                      const std::filesystem::path& file);
// In a mount namespace whose mounts stay in it: shows that file as /etc/hosts. Async-signal-safe.
// Returns false, with errno, if that fails.
bool show_host_names(const char* file) noexcept;

// Does both in a new namespace.
// Returns why that is not possible, or nothing. Call it after enter_network_namespace(), and before
// the process starts threads.
std::string enter_host_names(raft::NodeId self, std::uint64_t nodes, const HostAliases& aliases,
                             const std::filesystem::path& file);

}  // namespace node
