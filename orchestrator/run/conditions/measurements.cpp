// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/conditions/measurements.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "proxy/wire/seconds.h"

namespace run {
namespace {

// Returns whether one of the outages is the longest so far.
bool add_lengths(Durations& lengths, const std::vector<replay::Outage>& outages, bool only_longer) {
  const raft::Duration known = lengths.empty() ? raft::Duration{} : std::ranges::max(lengths);
  bool has_longest = false;
  for (const replay::Outage& outage : outages) {
    if (!only_longer || outage.length() > known) lengths.push_back(outage.length());
    has_longest = has_longest || outage.length() > known;
  }
  return has_longest;
}

}  // namespace

Measurements::Measurements(const scenario::Scenario& scenario)
    : is_needed_(scenario.thresholds.judge_times() ||
                 has_condition<scenario::LatencyCondition, scenario::GapCondition,
                               scenario::ErrorsCondition>(scenario)),
      has_remote_clients_(scenario::has_remote_clients(scenario)),
      grace_(scenario::promises_of(scenario).service_grace(
          scenario.cluster.settings.raft.election_timeout_max)) {}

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

void Measurements::on_event(const RunEvent& event, raft::Time now) {
  if (get_event<RunStarted>(event) != nullptr) started_at_ = now;
  if (!is_needed_) return;
  const auto pass_on = [&](const auto* detail) {
    if (detail != nullptr) service_.on_fault({{}, now, {}, *detail});
  };
  pass_on(get_event<RunStarted>(event));
  if (get_event<LeaderSeen>(event) != nullptr) service_.on_leader(now);
  pass_on(get_event<FaultStarted>(event));
  pass_on(get_event<evidence::Expectation>(event));
  if (has_remote_clients_) return;
  pass_on(get_event<evidence::ServiceProbed>(event));
  pass_on(get_event<evidence::AnsweredLate>(event));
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
  bool was_asked = false;
  const bool selects_all = threshold.of.empty() && threshold.queue.empty();
  const auto add = [&](const replay::RequestClass& of) {
    // An outage of all operations is also one of the writes, and must not count again.
    const bool repeats_others = selects_all || of.at != raft::NodeId{};
    const replay::OutageBounds bounds = service_.bounds(of, within, grace_);
    if (add_lengths(all.seen, bounds.seen, repeats_others)) all.longest_of = of.text();
    if (add_lengths(all.possible, bounds.possible, repeats_others))
      all.longest_possible_of = of.text();
    if (bounds.is_unbounded && all.unbounded_of.empty()) all.unbounded_of = of.text();
  };
  for (const replay::RequestClass& of : service_.classes()) {
    const bool is_selected = (threshold.of.empty() || threshold.of == of.name) &&
                             (threshold.queue.empty() || threshold.queue == of.queue);
    if (!is_selected) continue;
    was_asked = was_asked || !service_.requests(of, within).empty();
    add(of);
    std::ranges::for_each(service_.by_node(of), add);
  }
  if (all.seen.empty() && !was_asked) {
    if (!selects_all) return {};
    return {{within.to - within.from}, {within.to - within.from}};
  }
  if (all.seen.empty()) all.seen.emplace_back();
  if (all.possible.empty()) all.possible.emplace_back();
  return all;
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
    return times.empty() ? 0 : count / squall::in_seconds(span);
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

std::string doubt_text(const Measurements::Gaps& gaps) {
  return fmt::format(
      "an outage of {} may have lasted {}, since no client asked while others were stuck or "
      "failing. More clients, a higher rate or a shorter give_up_after would tell",
      gaps.longest_possible_of, measured_text(std::ranges::max(gaps.possible)));
}

std::string measured_text(raft::Duration time) {
  return fmt::format("{:.1f}ms", static_cast<double>(time.count()) / 1000);
}

}  // namespace run
