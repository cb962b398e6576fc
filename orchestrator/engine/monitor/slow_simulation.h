// SPDX-License-Identifier: Apache-2.0
// SPDX-License-Identifier: Apache-2.0
// Decides when a simulation of servers is so slow that the user would take it for stuck. Pure.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "raft/types.h"

namespace engine {

class SlowSimulation {
 public:
  // Whether to tell the user now. The pauses between two notices double.
  bool is_due(raft::Duration real, raft::Duration simulated);
  // `flooding` are the nodes that have printed more than their files keep.
  static std::string text(raft::Duration real, raft::Duration simulated,
                          const std::vector<raft::NodeId>& flooding);

 private:
  raft::Duration next_ = std::chrono::seconds(10);
};

}  // namespace engine
