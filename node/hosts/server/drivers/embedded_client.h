// SPDX-License-Identifier: Apache-2.0
// squall's own client as a part of the host. In the simulator that saves a process for each start
// of a server, and the traps of each request.
#pragma once

#include "node/hosts/server/drivers/driver_link.h"

namespace node {

// `plan` is that of squall-client, and `now` the host's clock. Null if the client needs its
// process: in real time, or to run commands.
std::unique_ptr<DriverLink> embed_client(const WatchedProcess::Plan& plan, const raft::Time& now,
                                         Poller& poller, unsigned bit);

}  // namespace node
