// SPDX-License-Identifier: Apache-2.0
// Waits for a cluster of servers to bootstrap before the first step. A server opens its port long
// before it has found its peers, and a fault in that time tests nothing. So squall waits for the
// kind's `initiate` and `formed`, then writes one key, and reads it from every member. These
// operations are not part of the history: no check may count them as its input.
#pragma once

#include <optional>

#include "orchestrator/run/steps/running_step.h"

namespace run {

// How long the cluster may take to serve clients; nullopt if its runs do not wait for that.
std::optional<raft::Duration> forming_limit(const scenario::Scenario& scenario);

// Sets RunContext::formed if its outcome is met. The nodes were `started` then.
Running begin_forming(raft::Time started, raft::Duration limit, RunContext& context);

}  // namespace run
