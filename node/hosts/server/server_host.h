// SPDX-License-Identifier: Apache-2.0
// The node around an unmodified server. The server runs in a network namespace whose packets go
// through the proxy, and a driver turns the clients' requests into the server's own protocol.
#pragma once

#include "node/hosts/launch.h"

namespace node {

// `how.words` is an encoded ServerSpec. Call it before the process starts threads.
std::unique_ptr<Node> host_server(const Launch& how, const ServerSettings& settings);

}  // namespace node
