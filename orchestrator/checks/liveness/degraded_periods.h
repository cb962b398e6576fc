// SPDX-License-Identifier: Apache-2.0
// The periods in which a correct node may answer late or not at all, although Connectivity calls it
// and its links steady: under a little loss or delay, during a large write, and when it refuses
// messages. On real processes that may be so at any time.
//
// Example: a simulated node appends entries at 100 ms and has persisted them at 108 ms. That
// exceeds kSlowWrite, so the span is degraded. With a write of 3 ms it is not.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"
#include "orchestrator/replay/by_node.h"

namespace checks {

class DegradedPeriods {
 public:
  static constexpr raft::Duration kSlowWrite{5'000};

  void on_fault(const evidence::FaultEvent& event);
  void on_node(const evidence::NodeEvent& event);
  bool occurs_between(raft::Time from, raft::Time to) const;

 private:
  struct Span {
    raft::Time from{};
    raft::Time to{};
  };
  struct Disk {
    raft::Time synced{};
    std::optional<raft::Time> dirty_since;
  };

  bool is_on_processes_ = false;
  std::vector<Span> over_;
  std::map<std::string, raft::Time> faults_;  // in force, by id
  replay::ByNode<Disk> disks_;
};

}  // namespace checks
