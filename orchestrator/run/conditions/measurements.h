// SPDX-License-Identifier: Apache-2.0
// Times that thresholds and conditions judge: latencies, gaps between answers, and elections.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "orchestrator/evidence/run_events.h"
#include "orchestrator/replay/service.h"
#include "orchestrator/run/interpreter_output.h"
#include "orchestrator/run/view.h"
#include "orchestrator/workloads/workload.h"

namespace run {

using Durations = std::vector<raft::Duration>;

// Whether any step has a condition of one of these types.
template <class... Conditions>
bool has_condition(const scenario::Scenario& scenario) {
  for (const scenario::Step* step : scenario::all_steps(scenario.steps)) {
    for (const scenario::Condition* condition : scenario::conditions_of(*step))
      if ((std::holds_alternative<Conditions>(*condition) || ...)) return true;
  }
  return false;
}

class Measurements {
 public:
  // Keeps nothing if the scenario judges none of the times, so that a long run does not grow.
  explicit Measurements(const scenario::Scenario& scenario);

  void set_needed() { is_needed_ = true; }
  void on_history(const evidence::Operation& event);
  void on_event(const RunEvent& event, raft::Time now);
  // Call after every event, from the first step on.
  void look(const ClusterView& view, raft::Time now);

  // Of the operations that succeeded at or after `from`.
  Durations latencies(raft::Time from) const;
  raft::Time started_at() const { return started_at_; }
  // As in replay::Service. Only a scenario that judges times or errors asks for it.
  std::optional<raft::Time> first_service() const { return service_.first_service(); }
  struct Gaps {
    Durations seen{};                   // the lower bound
    Durations possible{};               // the upper bound, as far as the run has gone
    std::string longest_of{};           // its class
    std::string longest_possible_of{};  // likewise
    std::string unbounded_of{};         // a class whose service has not returned; empty: none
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
  raft::Time started_at_{};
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
// Why the bounds of the outages leave a limit open.
std::string doubt_text(const Measurements::Gaps& gaps);
// "12.3ms"
std::string measured_text(raft::Duration time);

}  // namespace run
