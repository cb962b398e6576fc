// SPDX-License-Identifier: Apache-2.0
// Makes the node of any kind, for the event loop of squall-node and for the simulator.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "node/hosts/site.h"
#include "node/protocol/way_in.h"
#include "node/server/server.h"

namespace node {

struct Launch {
  WayIn speaks = kNative;
  std::vector<std::string> words{};  // a library's path, a command, or an encoded ServerSpec
  std::uint64_t nodes = 0;           // of the cluster
  std::string folder{};              // the working directory of a program
  std::uint64_t names_from = 1;      // a program calls the first node n1, or n0
  bool plain = false;                // a program gets Maelstrom's `init`, without the settings
  bool hears_losses = false;         // a program is told of its lost requests
  bool steps_in_lockstep = false;
  std::string error_file{};  // the stderr of a program in the simulator
  Inherits inherits{};
  Site* site = &site_of_this_process();
};

// Throws std::runtime_error if the kind cannot be started, and KindCrashed if it crashes.
std::unique_ptr<Node> launch(const Launch& how, const ServerSettings& settings,
                             raft::Restored restored, RecoveryNotes notes);

}  // namespace node
