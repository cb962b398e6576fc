// SPDX-License-Identifier: Apache-2.0
// How long the finish waits for a server. A snapshot takes time in proportion to the data, and
// meanwhile its receiver neither serves nor advances. So it gets more time while chunks arrive. The
// wire shows no offsets, so only a bound on that time tells a slow transfer from an endless one.
#pragma once

#include <set>

#include "orchestrator/run/run_context.h"

namespace run {

class MemberTimeout {
 public:
  // Call it throughout the wait, since a node reports its messages only after it was asked to.
  bool has_expired(raft::NodeId node, raft::Duration waited, raft::Duration limit,
                   RunContext& context);

 private:
  std::set<raft::NodeId> reporting_;
  std::set<raft::NodeId> extended_;
};

}  // namespace run
