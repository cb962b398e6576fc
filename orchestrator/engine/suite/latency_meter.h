// SPDX-License-Identifier: Apache-2.0
// Collects the time from each invocation in a run's history to its success.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "orchestrator/evidence/events.h"
#include "orchestrator/run/conditions/measurements.h"
#include "proxy/wire/seconds.h"

namespace engine {

class LatencyMeter final : public evidence::Observer {
 public:
  void on_operation(const evidence::Operation& operation) override {
    using Phase = evidence::Operation::Phase;
    if (operation.phase == Phase::invoke) invoked_[operation.client] = operation.at;
    if (operation.phase == Phase::ok)
      latencies_.push_back(operation.at - invoked_[operation.client]);
  }

  // Nothing if no operation has succeeded.
  std::optional<double> milliseconds_at(double percentile) const {
    if (latencies_.empty()) return std::nullopt;
    return 1000 * squall::in_seconds(run::percentile_of(latencies_, percentile));
  }

 private:
  std::map<std::string, raft::Time> invoked_;  // by client
  run::Durations latencies_;
};

}  // namespace engine
