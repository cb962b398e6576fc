// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/conditions/thresholds.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/run/conditions/latency_limit.h"
#include "orchestrator/run/conditions/measurements.h"
#include "proxy/wire/seconds.h"

namespace run {
namespace {

std::string expectation_text(std::string_view name, const scenario::Threshold& threshold) {
  return fmt::format("{}: {}", name, scenario::threshold_text(threshold));
}

StepResult judge_times(std::string_view name, const scenario::Threshold& threshold,
                       const Durations& times) {
  const std::string text = expectation_text(name, threshold);
  const std::optional<double> value = statistic_of(threshold, times);
  if (!value) return impossible(text, "the run has nothing to measure");
  const std::string observed =
      threshold.is_duration()
          ? fmt::format("it is {}, of {}",
                        measured_text(raft::Duration(static_cast<std::int64_t>(*value))),
                        evidence::count(times.size(), "measurement"))
          : fmt::format("it is {:.6g}", *value);
  return {is_met(threshold, *value), text, observed};
}

StepResult judge_elections(const scenario::Threshold& threshold, const RunContext& context) {
  const std::vector<replay::Interval> elections = context.measurements().elections(context.now());
  const auto length_of = [](const replay::Interval& one) { return one.to - one.from; };
  Durations times(elections.size());
  std::ranges::transform(elections, times.begin(), length_of);
  StepResult result = judge_times("election_duration", threshold, times);
  if (!result.met && !elections.empty()) {
    result.observed +=
        "; the longest lasted " +
        interval_text(std::ranges::max(elections, {}, length_of), context.started_at());
  }
  return result;
}

StepResult judge_throughput(const scenario::Threshold& threshold, raft::Time began,
                            const RunContext& context) {
  auto value = static_cast<double>(context.measurements().successes(began));
  if (threshold.statistic == scenario::Threshold::Statistic::rate && value > 0)
    value /= squall::in_seconds(context.now() - began);
  return {is_met(threshold, value), expectation_text("throughput", threshold),
          fmt::format("it is {:.6g}", value)};
}

// A limit fails only on both bounds of the outages, and passes only on both.
StepResult judge_outages(std::string_view name, const scenario::Threshold& threshold,
                         raft::Time began, const RunContext& context) {
  constexpr std::chrono::hours kForEver{24 * 365};
  Measurements::Gaps gaps = context.measurements().gaps({began, context.now()}, threshold);
  const auto judged = [&](const Durations& times) { return judge_times(name, threshold, times); };
  StepResult result = judged(gaps.seen);
  if (gaps.seen.empty()) return result;
  std::string doubt = doubt_text(gaps);
  if (judged(gaps.possible).met == result.met && !gaps.unbounded_of.empty()) {
    *std::ranges::max_element(gaps.possible) = kForEver;
    doubt = fmt::format("an outage of {} had not ended when the steps did", gaps.unbounded_of);
  }
  if (judged(gaps.possible).met != result.met) {
    result = impossible(result.text, fmt::format("{}, but {}", result.observed, doubt));
    result.is_undecided = true;
  } else if (!result.met) {
    result.observed += gaps.longest_text(context.started_at());
    result.history_lines = gaps.longest_lines();
  }
  return result;
}

}  // namespace

std::vector<StepResult> judge_thresholds(const RunContext& context) {
  const scenario::Thresholds& all = context.scenario().thresholds;
  const raft::Time began = context.moment("")->at;
  std::vector<StepResult> outcomes;
  outcomes.reserve(all.election_duration.size());
  for (const scenario::Threshold& threshold : all.election_duration)
    outcomes.push_back(judge_elections(threshold, context));
  for (const scenario::Threshold& threshold : all.throughput)
    outcomes.push_back(judge_throughput(threshold, began, context));
  for (const scenario::Threshold& threshold : all.outage)
    outcomes.push_back(judge_outages("outage", threshold, began, context));
  for (const scenario::Threshold& threshold : all.availability_gap)
    outcomes.push_back(judge_outages("availability_gap", threshold, began, context));
  for (StepResult& outcome : outcomes)
    if (outcome.about == Expectation::About::time) outcome.span = context.now() - began;
  return outcomes;
}

Running await_due_operations(RunContext& context) {
  Workload* const workload = context.workload();
  if (workload == nullptr || context.scenario().thresholds.latency.empty()) return nullptr;
  workload->close(context.now());
  const raft::Time deadline = context.now() + workload->give_up_after();
  return wait_until(
      [deadline](RunContext& then) {
        const bool is_pending =
            then.measurements().has_open_operation(then.now()) || !then.unsent_operations().empty();
        return !is_pending || then.now() >= deadline;
      },
      deadline);
}

std::vector<StepResult> judge_latency_thresholds(const RunContext& context) {
  const raft::Time began = context.moment("")->at;
  std::vector<StepResult> outcomes;
  for (const scenario::Threshold& threshold : context.scenario().thresholds.latency) {
    const ConditionResult result = judge_latency(threshold, {began, context.now()}, context);
    outcomes.push_back({.met = result.met,
                        .text = expectation_text("latency", threshold),
                        .observed = result.observed,
                        .about = result.about,
                        .span = context.now() - began,
                        .is_undecided = result.is_undecided,
                        .history_lines = result.history_lines});
  }
  return outcomes;
}

}  // namespace run
