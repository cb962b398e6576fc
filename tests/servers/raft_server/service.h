// SPDX-License-Identifier: Apache-2.0
// The event loop that puts a node::Server behind TCP sockets and real files.
#pragma once

#include <string>

#include "node/server/server.h"
#include "tests/servers/raft_server/connection.h"

namespace raft_server {

// A frame on this port is one JSON message of node/protocol/protocol.h. Each client gets all
// answers, and finds its own by their ids.
inline constexpr std::uint16_t kClientPort = 7001;

struct Deployment {
  node::ServerSettings settings;
  Address address = 0;
  std::string state_folder;
  bool joins = false;  // the server was added to a running cluster
};

// Returns after SIGTERM or SIGINT. Throws the errors of the disk, and failed assertions.
void serve(const Deployment& deployment);

}  // namespace raft_server
