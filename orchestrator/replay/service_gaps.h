// SPDX-License-Identifier: Apache-2.0
// Measures outages as clients see them. An outage begins with the first request after a success,
// and ends with the next success of any client.
#pragma once

#include <algorithm>
#include <optional>

#include "node/protocol/requests.h"
#include "orchestrator/evidence/events.h"

namespace replay {

class ServiceGaps {
 public:
  void on_operation(const evidence::Operation& operation) {
    using Phase = evidence::Operation::Phase;
    // A driver answers the poll of a watch by itself, even if its server serves nobody.
    if (shape_of(operation.op).reply == node::Returns::events) return;
    if (!since_ && operation.phase == Phase::invoke) since_ = operation.at;
    if (since_) longest_ = std::max(longest_, operation.at - *since_);
    if (operation.phase == Phase::ok || operation.error == node::ClientError::mismatch)
      since_.reset();
  }

  // An outage that is not over counts up to the latest line of the history.
  raft::Duration longest() const { return longest_; }

 private:
  std::optional<raft::Time> since_;
  raft::Duration longest_{};
};

}  // namespace replay
