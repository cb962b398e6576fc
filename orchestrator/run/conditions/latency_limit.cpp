// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/conditions/latency_limit.h"

#include <algorithm>
#include <limits>
#include <string>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/replay/latency.h"
#include "orchestrator/run/conditions/frozen_timers.h"
#include "orchestrator/run/conditions/measurements.h"
#include "orchestrator/run/run_context.h"
#include "proxy/wire/seconds.h"

namespace run {
namespace {

bool is_time_within(const scenario::Threshold& limit, std::optional<raft::Duration> time) {
  return is_met(
      limit, time ? static_cast<double>(time->count()) : std::numeric_limits<double>::infinity());
}

// "it is at least 500.0ms, of 900 operations (4 without an answer, 12 never sent)"
std::string statistic_text(const replay::LatencyBounds& bounds, const replay::Distribution& all,
                           bool awaits_answers) {
  std::string remarks;
  if (all.unanswered() > 0) {
    remarks += fmt::format(", {} without an answer{}", evidence::grouped(all.unanswered()),
                           awaits_answers ? " so far" : "");
  }
  if (all.unsent() > 0) remarks += ", " + evidence::grouped(all.unsent()) + " never sent";
  if (!all.is_paced()) remarks += ", each timed from its request";
  std::string value = measured_text(bounds.lower);
  if (!bounds.upper) value = "at least " + value;
  if (bounds.upper && measured_text(*bounds.upper) != value)
    value += " to " + measured_text(*bounds.upper);
  return fmt::format("it is {}, of {}{}", value, evidence::count(all.size(), "operation"),
                     remarks.empty() ? "" : " (" + remarks.substr(2) + ')');
}

// "c2/151, was due at 3.170 s, sent at 3.171 s, and answered at 7.173 s"
std::string course_text(const replay::Timed& operation, raft::Time start) {
  return fmt::format("{}, was due at {:.3f} s, sent at {:.3f} s, and {} at {:.3f} s",
                     evidence::request_name(operation.client, operation.request),
                     squall::in_seconds(operation.due - start),
                     squall::in_seconds(operation.sent - start),
                     operation.is_answered ? "answered" : "still without an answer",
                     squall::in_seconds(operation.ended - start));
}

void cite(const replay::Latencies::Stall& stall, raft::Time start, ConditionResult& result) {
  result.observed += ". The slowest, " + course_text(stall.slowest, start);
  result.history_lines = {stall.first.invoked.line};
  if (stall.first.invoked == stall.slowest.invoked) return;
  result.observed += fmt::format(". The delays before it began with {}, due at {:.3f} s",
                                 evidence::request_name(stall.first.client, stall.first.request),
                                 squall::in_seconds(stall.first.due - start));
  result.history_lines.push_back(stall.slowest.invoked.line);
}

}  // namespace

bool is_upper_limit(const scenario::Threshold& limit) {
  return limit.comparison == scenario::Threshold::Comparison::less ||
         limit.comparison == scenario::Threshold::Comparison::at_most;
}

ConditionResult judge_latency(const scenario::Threshold& limit, replay::Interval due,
                              const RunContext& run) {
  using Statistic = scenario::Threshold::Statistic;
  const Measurements& measured = run.measurements();
  replay::Latencies latencies = measured.latencies(run.now());
  bool awaits_answers = measured.has_open_operation(due.to);
  for (const evidence::Arrivals& waiting : run.unsent_operations()) {
    latencies.add({waiting, run.now()});
    awaits_answers = awaits_answers || waiting.first <= due.to;
  }
  const auto in_doubt = [awaits_answers](std::string observed) {
    ConditionResult result = undecided(std::move(observed));
    result.awaits_answers = awaits_answers;
    return result;
  };
  const std::optional<raft::Time> first_service = measured.first_service();
  if (!first_service) return in_doubt("no request has succeeded yet");
  due.from = std::max(due.from, *first_service);
  const replay::ClassSelector selector{limit.of, limit.queue};
  const replay::Distribution all = latencies.of(selector, due);
  if (limit.statistic == Statistic::count) {
    return {is_met(limit, static_cast<double>(all.answered())),
            fmt::format("it is {}", all.answered())};
  }
  if (all.size() == 0) return undecided("no such operation came due after the start-up");

  const replay::LatencyBounds bounds =
      limit.statistic == Statistic::avg ? all.mean() : all.percentile(percent_of(limit));
  ConditionResult result{is_time_within(limit, bounds.lower),
                         statistic_text(bounds, all, awaits_answers)};
  if (is_time_within(limit, bounds.upper) != result.met) {
    return in_doubt(result.observed +
                    ", and an operation without an answer may have taken any longer time. A "
                    "client waits for `give_up_after`, or only for `request_timeout` if it may not "
                    "repeat a write");
  }
  if (result.met || !is_upper_limit(limit)) return result;
  if (const raft::Duration held = run.view().held_since(due.from);
      is_time_within(limit, bounds.lower - held))
    return undecided(with_frozen_timers(result.observed, held));
  // The queue is squall's own. With more clients the cluster might have met the limit.
  // An earlier request may have held the clients up.
  const raft::Duration longest_request =
      latencies.of(selector, {*first_service, due.to}).longest_request();
  const bool lacked_only_clients = is_time_within(limit, longest_request);
  if (lacked_only_clients) {
    return in_doubt(fmt::format(
        "{}, but no request took longer than {}: the operations waited for a free client. Raise "
        "the workload's `clients`, or lower its `rate`",
        result.observed, measured_text(longest_request)));
  }
  const raft::Duration allowed(static_cast<std::int64_t>(limit.limit));
  result.observed +=
      fmt::format("; {} took longer than the limit", evidence::grouped(all.longer_than(allowed)));
  if (const auto stall = latencies.worst_stall(selector, due, allowed))
    cite(*stall, run.started_at(), result);
  return result;
}

}  // namespace run
