// SPDX-License-Identifier: Apache-2.0
// Measures the failovers in the evidence of one run, whose files arrive in any order.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace engine {

class ServiceMeter final : public evidence::Observer {
 public:
  void on_node(const evidence::NodeEvent& event) override;
  void on_fault(const evidence::FaultEvent& event) override;

  // From the last fault on a leader to the first sign of the next one.
  std::optional<double> longest_failover_seconds() const;

 private:
  struct Moment {
    raft::Time at;
    raft::NodeId node;
  };

  std::map<std::uint64_t, Moment> leaders_;  // by term
  std::vector<Moment> strikes_;
};

}  // namespace engine
