// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/conditions/measurements.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"

namespace run {

Measurements::Measurements(const scenario::Scenario& scenario)
    : is_needed_(scenario.thresholds.judge_times()),
      has_remote_clients_(scenario::has_remote_clients(scenario)),
      grace_(scenario::promises_of(scenario).service_grace(
          scenario.cluster.settings.raft.election_timeout_max)) {
  for (const scenario::Step* step : scenario::all_steps(scenario.steps)) {
    for (const scenario::Condition* condition : scenario::conditions_of(*step)) {
      is_needed_ = is_needed_ || std::holds_alternative<scenario::LatencyCondition>(*condition) ||
                   std::holds_alternative<scenario::GapCondition>(*condition);
    }
  }
}

void Measurements::on_history(const evidence::Operation& event) {
  if (!is_needed_) return;
  service_.on_operation(event);
  if (event.phase == evidence::Operation::Phase::invoke) {
    invoked_[event.client] = event.at;
    return;
  }
  const auto invoked = invoked_.extract(event.client);
  if (invoked && event.phase == evidence::Operation::Phase::ok) {
    answers_.push_back({event.at, event.at - invoked.mapped()});
  }
}

void Measurements::look(const ClusterView& view, raft::Time now) {
  if (!is_needed_) return;
  const bool is_electing = !view.leader() && view.has_quorum();
  if (is_electing == leaderless_since_.has_value()) return;
  if (!is_electing && view.leader()) elections_.push_back(now - *leaderless_since_);
  leaderless_since_ = is_electing ? std::optional(now) : std::nullopt;
}

Durations Measurements::latencies(raft::Time from) const {
  Durations all;
  for (const Answer& answer : answers_) {
    if (answer.at >= from) all.push_back(answer.latency);
  }
  return all;
}

Measurements::Gaps Measurements::gaps(replay::Interval within,
                                      const scenario::Threshold& threshold) const {
  Gaps all;
  raft::Duration longest{};
  bool was_asked = false;
  for (const replay::RequestClass& of : service_.classes()) {
    const bool is_selected = (threshold.of.empty() || threshold.of == of.name) &&
                             (threshold.queue.empty() || threshold.queue == of.queue);
    if (!is_selected) continue;
    was_asked = was_asked || !service_.requests(of, within).empty();
    // An outage of all operations is also one of the writes, and must not count again.
    const bool has_counted_all = threshold.of.empty() && threshold.queue.empty();
    const raft::Duration known = has_counted_all ? longest : raft::Duration{};
    for (const replay::Outage& outage : service_.outages(of, within, grace_)) {
      if (outage.length() > known) all.times.push_back(outage.length());
      if (outage.length() > longest) all.longest_of = of.text();
      longest = std::max(longest, outage.length());
    }
  }
  if (!all.times.empty()) return all;
  if (was_asked) return {{raft::Duration{}}, {}};
  if (threshold.of.empty() && threshold.queue.empty()) return {{within.to - within.from}, {}};
  return {};
}

Durations Measurements::elections(raft::Time now) const {
  Durations all = elections_;
  if (leaderless_since_) all.push_back(now - *leaderless_since_);
  return all;
}

raft::Duration percentile_of(Durations times, double percent) {
  const double rank = std::max(1.0, std::ceil(percent * static_cast<double>(times.size()) / 100));
  const auto place = times.begin() + static_cast<std::ptrdiff_t>(rank) - 1;
  std::nth_element(times.begin(), place, times.end());
  return *place;
}

std::optional<double> statistic_of(const scenario::Threshold& threshold, const Durations& times,
                                   raft::Duration span) {
  using Statistic = scenario::Threshold::Statistic;
  const Statistic statistic = threshold.statistic;
  const auto count = static_cast<double>(times.size());
  if (statistic == Statistic::count) return count;
  if (statistic == Statistic::rate) {
    return times.empty() ? 0 : count / std::chrono::duration<double>(span).count();
  }
  if (times.empty()) return std::nullopt;
  if (statistic == Statistic::avg) {
    return static_cast<double>(std::reduce(times.begin(), times.end()).count()) / count;
  }
  const double percent = statistic == Statistic::min   ? 0
                         : statistic == Statistic::med ? 50
                         : statistic == Statistic::max ? 100
                                                       : threshold.percentile;
  return static_cast<double>(percentile_of(times, percent).count());
}

bool is_met(const scenario::Threshold& threshold, double statistic) {
  using Comparison = scenario::Threshold::Comparison;
  switch (threshold.comparison) {
    case Comparison::at_most:
      return statistic <= threshold.limit;
    case Comparison::at_least:
      return statistic >= threshold.limit;
    case Comparison::less:
      return statistic < threshold.limit;
    case Comparison::greater:
      return statistic > threshold.limit;
  }
  return false;
}

std::string measured_text(raft::Duration time) {
  return fmt::format("{:.1f}ms", static_cast<double>(time.count()) / 1000);
}

}  // namespace run
