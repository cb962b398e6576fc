// SPDX-License-Identifier: Apache-2.0
// Selects the requests that tell something about the nodes that owe service. A client's outage is
// longer: it may wait for a request that was lost, or that it sent to an absent node.
//
//   the client   |--- at n1, which is cut off ---||- at n2 -||- at n3 -||ok|
//   judged                                        |          |
//
// A failed request counts at the time when it was sent. So the verdict does not depend on timeouts.
#pragma once

#include <vector>

#include "orchestrator/checks/liveness/obligations.h"

namespace checks {

struct RequestCriteria {
  Obligation owed;
  std::size_t nodes = 0;        // of the cluster
  raft::Duration short_wait{};  // for which any healthy node may keep a client
  bool has_probes = false;      // the run has
};

std::vector<replay::TimedRequest> judged_requests(
    const std::vector<replay::Service::Sent>& requests, const RequestCriteria& criteria);

}  // namespace checks
