// SPDX-License-Identifier: Apache-2.0
// A server's driver is polled for the leader. Its answers may be stale, and its terms missing or
// not those of that leader. So squall numbers the leaderships and the configurations itself, in the
// order in which it sees them. No check judges these numbers.
#pragma once

#include <map>

#include "node/protocol/protocol.h"

namespace run {

class PolledRoles {
 public:
  explicit PolledRoles(raft::Configuration first) : configuration_(std::move(first)) {}

  node::Status numbered(node::Status status);
  // Whether a leader has named the members, which is optional for a driver.
  bool knows_members() const { return knows_members_; }

 private:
  struct Leadership {
    std::uint32_t incarnation = 0;  // 0: it has ended
    raft::Term term;
    bool was_unasked = false;  // its driver could not ask it, which does not end it
  };

  std::map<raft::NodeId, Leadership> latest_;
  raft::Term term_;
  bool knows_members_ = false;
  raft::Configuration configuration_;  // as the latest leader gives it
  raft::Index configuration_index_;
};

}  // namespace run
