// SPDX-License-Identifier: Apache-2.0
// The host name of a node, and the names of the other nodes. They exist in namespaces of this
// process alone, and nothing outside changes.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>

#include "node/protocol/address_book.h"
#include "node/protocol/node_layout.h"
#include "raft/types.h"

namespace node {

// More names for nodes, each with the name of its node.
using HostAliases = std::map<std::string, std::string>;

// The names that one node knows.
struct HostNames {
  raft::NodeId self{};
  std::uint64_t nodes = 0;
  NodeLayout layout{};
  HostAliases aliases{};
};

// From another mount namespace, the paths of a chroot begin with the chroot's own folder. The disk
// supervisor would then know none of the node's files.
bool paths_change_with_namespace();

// The node's own versions of /etc/hosts, and of the resolver's files if it has a name server.
struct NameFiles {
  std::string hosts{};
  std::string resolv_conf{};
  std::string nsswitch_conf{};
};

// Writes the names of the nodes and those of the machine to `file`, and the others beside it. With
// a name server, it has only the node's own name, as in a container. Returns no files if that
// fails.
NameFiles write_host_names(const HostNames& names, const AddressBook& book,
                           const std::filesystem::path& file);
// In a mount namespace whose mounts stay in it: shows those files in /etc. Async-signal-safe.
// Returns false, with errno, if that fails.
bool show_host_names(const NameFiles& files) noexcept;

// Does both in a new namespace.
// Returns why that is not possible, or nothing. Call it after enter_network_namespace(), and before
// the process starts threads.
std::string enter_host_names(const HostNames& names, const AddressBook& book,
                             const std::filesystem::path& file);

}  // namespace node
