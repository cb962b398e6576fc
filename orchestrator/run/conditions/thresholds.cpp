// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/conditions/thresholds.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/run/conditions/frozen_timers.h"
#include "orchestrator/run/conditions/latency_limit.h"
#include "orchestrator/run/conditions/measurements.h"
#include "proxy/wire/seconds.h"

namespace run {
namespace {

std::string expectation_text(std::string_view name, const scenario::Threshold& threshold) {
  return fmt::format("{}: {}", name, scenario::threshold_text(threshold));
}

StepResult left_open(const StepResult& judged, std::string observed) {
  StepResult result = impossible(judged.text, std::move(observed));
  result.is_undecided = true;
  return result;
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

StepResult judge_elections(const scenario::Threshold& threshold, raft::Time begun_by,
                           const RunContext& context) {
  std::vector<replay::Interval> elections = context.measurements().elections(context.now());
  std::erase_if(elections, [begun_by](const replay::Interval& one) { return one.from > begun_by; });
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
  StepResult result{is_met(threshold, value), expectation_text("throughput", threshold),
                    fmt::format("it is {:.6g}", value)};
  const raft::Duration time = context.now() - began;
  const raft::Duration held = std::min(context.view().held_since(began), time - raft::Duration(1));
  if (result.met || held <= raft::Duration{}) return result;
  const double without_them = value * squall::in_seconds(time) / squall::in_seconds(time - held);
  return is_met(threshold, without_them)
             ? left_open(result, with_frozen_timers(result.observed, held))
             : result;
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
    doubt =
        fmt::format("an outage of {} had not ended when the clients stopped", gaps.unbounded_of);
  }
  if (judged(gaps.possible).met != result.met) {
    return left_open(result, fmt::format("{}, but {}", result.observed, doubt));
  }
  if (!result.met) {
    const raft::Duration held = context.view().held_since(began);
    for (raft::Duration& length : gaps.seen)
      length -= std::min(length, held);
    if (judged(gaps.seen).met) return left_open(result, with_frozen_timers(result.observed, held));
    result.observed += gaps.longest_text(context.started_at());
    result.history_lines = gaps.longest_lines();
  }
  return result;
}

std::vector<StepResult> with_spans(std::vector<StepResult> outcomes, const RunContext& context) {
  for (StepResult& outcome : outcomes) {
    if (outcome.about == Expectation::About::time)
      outcome.span = context.now() - context.moment("")->at;
  }
  return outcomes;
}

}  // namespace

std::vector<StepResult> TimeThresholds::judge_after_steps(const RunContext& context) {
  const scenario::Thresholds& all = context.scenario().thresholds;
  // The exit of a node that the last step has killed is reported a moment later.
  const raft::Time begun_by =
      context.now() +
      (context.view().has_quorum() ? replay::Incidents::kLogDelay : raft::Duration{});
  std::vector<StepResult> outcomes;
  // What is still open counts with a part of its length. That can refute only an upper bound.
  const auto begin_to_judge = [&](bool may_fail_now, Judge judge) {
    StepResult so_far = judge(context);
    const bool is_missed = !so_far.met && so_far.about == Expectation::About::time;
    if (may_fail_now && is_missed) return outcomes.push_back(std::move(so_far));
    open_.push_back(std::move(judge));
  };
  const std::vector<replay::Interval> elections = context.measurements().elections(context.now());
  const bool is_electing = !elections.empty() && elections.back().to == context.now();
  for (const scenario::Threshold& threshold : all.election_duration) {
    begin_to_judge(!is_electing, [&threshold, begun_by](const RunContext& then) {
      return judge_elections(threshold, begun_by, then);
    });
  }
  for (const auto& [name, limits] :
       {std::pair("outage", &all.outage), {"availability_gap", &all.availability_gap}}) {
    for (const scenario::Threshold& threshold : *limits) {
      const bool is_maximum = threshold.statistic == scenario::Threshold::Statistic::max;
      begin_to_judge(is_maximum && is_upper_limit(threshold),
                     [&threshold, name](const RunContext& then) {
                       return judge_outages(name, threshold, then.moment("")->at, then);
                     });
    }
  }
  for (const scenario::Threshold& threshold : all.throughput)
    outcomes.push_back(judge_throughput(threshold, context.moment("")->at, context));
  return with_spans(std::move(outcomes), context);
}

std::vector<StepResult> TimeThresholds::judge_after_finish(const RunContext& context) {
  std::vector<StepResult> outcomes;
  for (const Judge& judge : std::exchange(open_, {}))
    outcomes.push_back(judge(context));
  return with_spans(std::move(outcomes), context);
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
