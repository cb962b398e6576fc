// SPDX-License-Identifier: Apache-2.0
// Times that thresholds and conditions judge: latencies, gaps between answers, and elections.
#pragma once

#include <optional>
#include <string>
#include <utility>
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

inline bool limits_latency(const scenario::Scenario& scenario) {
  return !scenario.thresholds.latency.empty() ||
         has_condition<scenario::LatencyCondition>(scenario);
}

class Measurements {
 public:
  // Keeps nothing if the scenario judges none of the times, so that a long run does not grow.
  explicit Measurements(const scenario::Scenario& scenario);

  void ask_about_open_requests(replay::Service::StuckUntil stuck_until) {
    service_.ask_about_open_requests(std::move(stuck_until));
  }
  void set_needed() { is_needed_ = true; }
  void on_history(const evidence::Operation& event);
  void on_event(const RunEvent& event, raft::Time now);
  // Call after every event, from the first step on.
  void look(const ClusterView& view, raft::Time now);

  // Of the operations that have ended, and of the open ones as they stand now.
  replay::Latencies latencies(raft::Time now) const;
  bool has_open_operation(raft::Time due_by) const;
  // At or after `from`.
  std::uint64_t successes(raft::Time from) const;
  raft::Time started_at() const { return started_at_; }
  // As in replay::Service. Only a scenario that judges times or errors asks for it.
  std::optional<raft::Time> first_service() const { return service_.first_service(); }
  struct Gaps {
    Durations seen{};                   // the lower bound
    Durations possible{};               // the upper bound, as far as the run has gone
    replay::Outage longest{};           // that was seen
    std::string longest_of{};           // its class
    std::string longest_possible_of{};  // likewise
    std::string unbounded_of{};         // a class whose service has not returned; empty: none

    // "; the longest is an outage of writes from 3.170 to 7.173 s". Empty if nobody asked.
    std::string longest_text(raft::Time start) const;
    std::vector<std::uint32_t> longest_lines() const;  // in history.jsonl
  };
  // The outages of the class and the queue that the threshold names. If it names none and nobody
  // asked, there is one that takes all the time.
  Gaps gaps(replay::Interval within, const scenario::Threshold& threshold = {}) const;
  // The periods in which a quorum was connected and no connected node led. The last may last still.
  std::vector<replay::Interval> elections(raft::Time now) const;

 private:
  bool is_needed_;
  raft::Time started_at_{};
  bool has_remote_clients_;  // a probe does not pass the faults of their links
  raft::Duration grace_;
  replay::Service service_{workloads::class_of, /*precise=*/true};
  std::uint32_t history_lines_ = 0;
  std::vector<raft::Time> successes_;
  std::vector<replay::Interval> elections_;
  std::optional<raft::Time> leaderless_since_;
};

// The smallest of the times that `percent` of them do not exceed. Precondition: there is one.
raft::Duration percentile_of(Durations times, double percent);
// Of a threshold on min, med, max or p(N).
double percent_of(const scenario::Threshold& threshold);
// The statistic of the threshold, in its unit. Nullopt if it needs a time and there is none.
std::optional<double> statistic_of(const scenario::Threshold& threshold, const Durations& times);
bool is_met(const scenario::Threshold& threshold, double statistic);
// Why the bounds of the outages leave a limit open.
std::string doubt_text(const Measurements::Gaps& gaps);
// "from 3.170 to 7.173 s", since the start of the run.
std::string interval_text(replay::Interval time, raft::Time start);
// "12.3ms"
std::string measured_text(raft::Duration time);

}  // namespace run
