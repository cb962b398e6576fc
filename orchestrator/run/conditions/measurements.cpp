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

// Each request is a short outage, and each class has its own view of a real one. So statistics
// other than the maximum take one length for each group of notable outages that overlap.
Durations notable_lengths(std::vector<replay::Outage> outages) {
  constexpr std::chrono::milliseconds kNotable{100};
  std::erase_if(outages, [=](const replay::Outage& one) { return one.length() < kNotable; });
  std::ranges::sort(outages, {}, &replay::Outage::from);
  Durations lengths;
  raft::Time end = raft::Time::min();
  for (const replay::Outage& outage : outages) {
    if (outage.from >= end) lengths.emplace_back();
    lengths.back() = std::max(lengths.back(), outage.length());
    end = std::max(end, outage.to);
  }
  return lengths;
}

}  // namespace

Measurements::Measurements(const scenario::Scenario& scenario)
    : is_needed_(scenario.thresholds.judge_times() ||
                 has_condition<scenario::LatencyCondition, scenario::GapCondition,
                               scenario::ErrorsCondition>(scenario)),
      has_remote_clients_(scenario::has_remote_clients(scenario)),
      grace_(scenario::terms_of(scenario).service_grace(
          scenario.cluster.settings.raft.election_timeout_max)) {}

void Measurements::on_history(const evidence::Operation& event) {
  ++history_lines_;
  if (!is_needed_) return;
  evidence::Operation numbered = event;
  numbered.where = {evidence::Where::kHistory, history_lines_};
  service_.on_operation(numbered);
  if (event.phase == evidence::Operation::Phase::ok) successes_.push_back(event.at);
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
  pass_on(get_event<evidence::Finishing>(event));
  pass_on(get_event<evidence::Expectation>(event));
  if (has_remote_clients_) return;
  pass_on(get_event<evidence::ServiceProbed>(event));
  pass_on(get_event<evidence::AnsweredLate>(event));
}

void Measurements::look(const ClusterView& view, raft::Time now) {
  if (!is_needed_) return;
  const bool is_electing = !view.leader() && view.has_quorum();
  if (is_electing == leaderless_since_.has_value()) return;
  if (!is_electing && view.leader()) elections_.push_back({*leaderless_since_, now});
  leaderless_since_ = is_electing ? std::optional(now) : std::nullopt;
}

replay::Latencies Measurements::latencies(raft::Time now) const {
  replay::Latencies all = service_.latencies();
  for (const replay::Timed& open : service_.open_operations(now))
    all.keep(open);
  return all;
}

bool Measurements::has_open_operation(raft::Time due_by) const {
  return std::ranges::any_of(service_.open_operations(due_by),
                             [due_by](const replay::Timed& open) { return open.due <= due_by; });
}

std::uint64_t Measurements::successes(raft::Time from) const {
  return static_cast<std::uint64_t>(successes_.end() - std::ranges::lower_bound(successes_, from));
}

Measurements::Gaps Measurements::gaps(replay::Interval within,
                                      const scenario::Threshold& threshold) const {
  Gaps all;
  replay::OutageBounds of_all_classes;
  bool was_asked = false;
  const bool selects_all = threshold.of.empty() && threshold.queue.empty();
  const auto add = [&](const replay::RequestClass& of) {
    // An outage of all operations is also one of the writes, and must not count again.
    const bool repeats_others = selects_all || of.at != raft::NodeId{};
    const replay::OutageBounds bounds = service_.bounds(of, within, grace_);
    if (add_lengths(all.seen, bounds.seen, repeats_others)) {
      all.longest = std::ranges::max(bounds.seen, {}, &replay::Outage::length);
      all.longest_of = of.text();
    }
    if (add_lengths(all.possible, bounds.possible, repeats_others))
      all.longest_possible_of = of.text();
    of_all_classes.seen.append_range(bounds.seen);
    of_all_classes.possible.append_range(bounds.possible);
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
  if (all.seen.empty() && !was_asked) return {};
  if (threshold.statistic != scenario::Threshold::Statistic::max) {
    all.seen = notable_lengths(std::move(of_all_classes.seen));
    all.possible = notable_lengths(std::move(of_all_classes.possible));
  }
  if (all.seen.empty()) all.seen.emplace_back();
  if (all.possible.empty()) all.possible.emplace_back();
  return all;
}

std::string Measurements::Gaps::longest_text(raft::Time start) const {
  if (longest_of.empty()) return {};
  return fmt::format("; the longest is an outage of {} {}", longest_of,
                     interval_text(longest, start));
}

std::vector<std::uint32_t> Measurements::Gaps::longest_lines() const {
  if (longest.where.file != evidence::Where::kHistory) return {};  // only probes have seen it
  return {longest.where.line};
}

std::vector<replay::Interval> Measurements::elections(raft::Time now) const {
  std::vector<replay::Interval> all = elections_;
  if (leaderless_since_) all.push_back({*leaderless_since_, now});
  return all;
}

raft::Duration percentile_of(Durations times, double percent) {
  const double rank = std::max(1.0, std::ceil(percent * static_cast<double>(times.size()) / 100));
  const auto place = times.begin() + static_cast<std::ptrdiff_t>(rank) - 1;
  std::nth_element(times.begin(), place, times.end());
  return *place;
}

double percent_of(const scenario::Threshold& threshold) {
  using Statistic = scenario::Threshold::Statistic;
  return threshold.statistic == Statistic::min   ? 0
         : threshold.statistic == Statistic::med ? 50
         : threshold.statistic == Statistic::max ? 100
                                                 : threshold.percentile;
}

std::optional<double> statistic_of(const scenario::Threshold& threshold, const Durations& times) {
  using Statistic = scenario::Threshold::Statistic;
  const auto count = static_cast<double>(times.size());
  // A time of 0 stands for the absence of any outage.
  if (threshold.statistic == Statistic::count)
    return count - static_cast<double>(std::ranges::count(times, raft::Duration{}));
  if (times.empty()) return std::nullopt;
  if (threshold.statistic == Statistic::avg) {
    return static_cast<double>(std::reduce(times.begin(), times.end()).count()) / count;
  }
  return static_cast<double>(percentile_of(times, percent_of(threshold)).count());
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

std::string interval_text(replay::Interval time, raft::Time start) {
  return fmt::format("from {:.3f} to {:.3f} s", squall::in_seconds(time.from - start),
                     squall::in_seconds(time.to - start));
}

std::string measured_text(raft::Duration time) {
  return fmt::format("{:.1f}ms", static_cast<double>(time.count()) / 1000);
}

}  // namespace run
