// SPDX-License-Identifier: Apache-2.0
// Measures latencies and failovers in the evidence of one run, whose files arrive in any order.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace engine {

class ServiceMeter final : public evidence::Observer {
 public:
  void on_node(const evidence::NodeEvent& event) override;
  void on_operation(const evidence::Operation& operation) override;
  void on_fault(const evidence::FaultEvent& event) override;

  // Of the operations that began before the finish, and succeeded.
  std::optional<double> latency_ms(double percentile) const;
  // From the last fault on a leader to the first sign of the next one.
  std::optional<double> longest_failover_seconds() const;

 private:
  struct Moment {
    raft::Time at;
    raft::NodeId node;
  };
  struct Success {
    raft::Time invoked;
    raft::Duration latency;
  };

  std::map<std::string, raft::Time> invoked_;  // by client
  std::vector<Success> successes_;
  raft::Time finish_ = raft::Time::max();
  std::map<std::uint64_t, Moment> leaders_;  // by term
  std::vector<Moment> strikes_;
};

}  // namespace engine
