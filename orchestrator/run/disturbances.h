// SPDX-License-Identifier: Apache-2.0
// What has really happened to the cluster so far that can keep a write from a node. A step that was
// skipped, or a delay that no timer could notice, is no such thing.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "orchestrator/run/interpreter_output.h"

namespace run {

class Disturbances {
 public:
  void on_event(const RunEvent& event, raft::Time now);

  bool has_any() const { return latest_.has_value(); }
  // One is in force, or has ended after this time.
  bool has_any_since(raft::Time time) const { return !in_force_.empty() || latest_ > time; }
  bool has_power_loss() const { return has_power_loss_; }

 private:
  std::set<std::string> in_force_;  // the ids of faults
  std::optional<raft::Time> latest_;
  bool has_power_loss_ = false;
};

}  // namespace run
