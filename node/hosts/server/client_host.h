// SPDX-License-Identifier: Apache-2.0
// The machine on which the user's test commands run. It has an address among those of the servers,
// and its packets pass the proxy like theirs. The run decides when each command starts.
#pragma once

#include "node/hosts/launch.h"
#include "node/protocol/server_spec.h"

namespace node {

// Call it before the process starts threads.
std::unique_ptr<Node> host_tests(const Launch& how, const ServerSettings& settings,
                                 ServerSpec spec);

}  // namespace node
