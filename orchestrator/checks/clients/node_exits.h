// SPDX-License-Identifier: Apache-2.0
// Records process exits, to name the fault that may have lost an acknowledged write.
//
// Example: a write is acknowledged at 1 s, and a read misses it at 5 s. n1 got SIGKILL at 2 s, and
// n2 and n3 lost power at 3 s. The cause is the power loss, because only that changed a disk.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace checks::from_clients {

class NodeExits {
 public:
  // A write was invoked, was last known to exist, and was missed by a read at these times.
  struct Span {
    raft::Time invoked{};
    raft::Time known{};
    raft::Time missed{};
  };
  struct Cause {
    std::string sentence;  // "n1 n2 had a power loss at 1.250 s"
    evidence::Where where;
    bool hit_majority_of_disks = false;  // a majority lost its unsynced data, or more
  };

  void on_fault(const evidence::FaultEvent& event);
  bool empty() const { return ends_.empty(); }
  // The first fault in the span that changed a disk, or else the first that ended a process.
  std::optional<Cause> cause_in(const Span& span) const;

 private:
  struct End {
    raft::NodeId node;
    node::ProcessEnd how{};
    evidence::Where where;
    raft::Time at{};
    raft::Time ready_again = raft::Time::max();
  };

  raft::Time start_{};
  unsigned nodes_ = 0;
  std::vector<End> ends_;
};

}  // namespace checks::from_clients
