// SPDX-License-Identifier: Apache-2.0
// Counts the operations that ended while a fault was active or a node was down. If hardly any of
// them succeeded, the faults hit an idle cluster, and a pass says little.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace search {

class OperationsUnderFaults {
 public:
  void on_fault(const evidence::FaultEvent& event);
  void on_operation(const evidence::Operation& operation);

  struct Counts {
    std::uint64_t ended = 0;
    std::uint64_t succeeded = 0;
  };
  Counts counts() const;
  // The history and the faults were passed up to the same time.
  void on_caught_up();

 private:
  struct Outcome {
    raft::Time at{};
    bool served = false;
  };

  std::set<std::string> in_force_;   // faults, and nodes that are down
  std::vector<raft::Time> changes_;  // a time with faults begins, ends, begins, ...
  std::vector<Outcome> uncounted_;
  Counts counted_;
};

}  // namespace search
