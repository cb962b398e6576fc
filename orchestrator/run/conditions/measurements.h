// SPDX-License-Identifier: Apache-2.0
// Times that thresholds and conditions judge: latencies, gaps between answers, and elections.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/evidence/run_events.h"
#include "orchestrator/replay/service.h"
#include "orchestrator/run/view.h"
#include "orchestrator/workloads/workload.h"

namespace run {

using Durations = std::vector<raft::Duration>;

class Measurements {
 public:
  // Keeps nothing if the scenario judges none of the times, so that a long run does not grow.
  explicit Measurements(const scenario::Scenario& scenario);

  void on_history(const evidence::Operation& event);
  void on_fault(const evidence::FaultEvent& event) {
    if (is_needed_ && !has_remote_clients_) service_.on_fault(event);
  }
  // Call after every event, from the first step on.
  void look(const ClusterView& view, raft::Time now);

  // Of the operations that succeeded at or after `from`.
  Durations latencies(raft::Time from) const;
  struct Gaps {
    Durations times;
    std::string longest_of;  // its class
  };
  // The outages of the class and the queue that the threshold names. If it names none and nobody
  // asked, there is one that takes all the time.
  Gaps gaps(replay::Interval within, const scenario::Threshold& threshold = {}) const;
  // The periods in which a quorum was connected and no connected node led. The last may last still.
  Durations elections(raft::Time now) const;

 private:
  struct Answer {
    raft::Time at;
    raft::Duration latency;
  };

  bool is_needed_;
  bool has_remote_clients_;  // a probe does not pass the faults of their links
  raft::Duration grace_;
  replay::Service service_{workloads::class_of, /*precise=*/true};
  std::map<std::string, raft::Time> invoked_;  // the open operations, by client
  std::vector<Answer> answers_;
  Durations elections_;
  std::optional<raft::Time> leaderless_since_;
};

// The smallest of the times that `percent` of them do not exceed. Precondition: there is one.
raft::Duration percentile_of(Durations times, double percent);
// The statistic of the threshold, in its unit. Nullopt if it needs a time and there is none.
std::optional<double> statistic_of(const scenario::Threshold& threshold, const Durations& times,
                                   raft::Duration span);
bool is_met(const scenario::Threshold& threshold, double statistic);
// "12.3ms"
std::string measured_text(raft::Duration time);

}  // namespace run
