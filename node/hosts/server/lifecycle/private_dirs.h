// SPDX-License-Identifier: Apache-2.0
// The folders that each node has for itself at an absolute path, such as /tmp. They lie in its work
// folder, so disk faults reach them, and are mounted at their paths in a root of the node's own.
//
// Such a folder would hide the kind's files and programs if those lie below it. So it gets a link
// to each of them. They are no mounts, through which a cleanup would delete the user's files.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "node/hosts/server/lifecycle/moved_paths.h"
#include "raft/types.h"

namespace node {

// Where a node with private folders sees the root of the machine.
inline constexpr std::string_view kMachineRoot = "/.machine";

// The folder that holds those of a host, which the functions below call `work`. The client host
// meets no disk fault, and its work folder must start empty.
std::filesystem::path home_of_private_dirs(raft::NodeId host, const std::filesystem::path& work);

struct PrivateDirs {
  // Creates the folders and their links in `work`, as far as they are missing. Throws
  // std::system_error.
  void create(const std::filesystem::path& work) const;
  // `moved` together with the moves that mount the folders. Precondition: create() was called.
  MovedPaths moves(const std::filesystem::path& work, MovedPaths moved = {}) const;

  std::vector<std::string> dirs{};     // absolute, and none within another
  std::vector<std::string> visible{};  // the files and folders of the machine that stay in sight
};

// For a node in real time. Call it in a mount namespace of its own, before the process starts
// threads. Throws std::system_error.
void enter_private_dirs(const std::vector<std::string>& dirs, const std::filesystem::path& work);

// Removes all that the node has written. The folders that are mounted stay, with their links.
void empty_work_folder(const std::filesystem::path& work, const std::vector<std::string>& dirs);

}  // namespace node
