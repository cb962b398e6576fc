// SPDX-License-Identifier: Apache-2.0
// Conditions on what the orchestrator knows by itself: clerks, times, processes, earlier steps.
#include <algorithm>

#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/run/conditions/condition_rules.h"
#include "orchestrator/run/conditions/frozen_timers.h"
#include "orchestrator/run/conditions/latency_limit.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace run {
namespace {

// "at least 1s and at most 2s"
template <class Period>
std::string period_text(const Period& c) {
  std::string least = "at least " + scenario::duration_text(c.at_least);
  if (!c.at_most) return least;
  const std::string most = "at most " + scenario::duration_text(*c.at_most);
  return c.at_least == raft::Duration{} ? most : fmt::format("{} and {}", least, most);
}

template <class Period>
ConditionResult judge_period(raft::Duration time, const Period& c) {
  return {time >= c.at_least && (!c.at_most || time <= *c.at_most), "it is " + measured_text(time)};
}

}  // namespace

std::string clause(const scenario::OperationCondition& c, const BoundCondition&) {
  using Operation = scenario::OperationCondition;
  std::string text = fmt::format("the operation of {} {} {}", c.client,
                                 c.is == Operation::State::failed ? "has" : "is",
                                 Operation::kStates[static_cast<std::size_t>(c.is)]);
  if (c.value) text += " with " + value_text(*c.value);
  if (c.log_index != raft::Index{}) text += fmt::format(" at index {}", c.log_index.value);
  return text;
}

ConditionResult judge(const scenario::OperationCondition& c, const Facts& facts) {
  using State = scenario::OperationCondition::State;
  const Clerk* clerk = facts.bound.run->clerks().find(c.client);
  if (!clerk || clerk->client.request() == 0) {
    return {false, c.client + " has had no operation", Expectation::About::scenario};
  }
  // A server ends a request by its own timeout. The write may take effect all the same.
  if (c.is == State::open && facts.bound.run->wire() && clerk->end && !clerk->succeeded()) {
    return {clerk->end->phase == evidence::Operation::Phase::info, clerk->state(),
            Expectation::About::scenario};
  }
  const bool in_state = c.is == State::open ? !clerk->end
                        : c.is == State::accepted
                            ? clerk->accepted.has_value()
                            : clerk->end && clerk->succeeded() == (c.is == State::ok);
  const bool is_other_read =
      clerk->has_read() && (!in_state || (c.value && c.value != clerk->end->value));
  if (is_other_read && !checks::can_rely_on(checks::on::kFreshReads,
                                            scenario::terms_of(facts.bound.run->scenario())))
    return {false, clerk->state() + ", and its reads may be stale", Expectation::About::scenario};
  if (!in_state) return {false, clerk->state()};
  const bool at_index = c.is == State::ok
                            ? clerk->end->log_index == c.log_index
                            : clerk->accepted && clerk->accepted->log_index == c.log_index;
  return {(c.log_index == raft::Index{} || at_index) && (!c.value || c.value == clerk->end->value),
          clerk->state()};
}

std::string clause(const scenario::ElapsedCondition& c, const BoundCondition&) {
  return fmt::format("the time since {} is {}", c.since.empty() ? "the first step" : c.since,
                     period_text(c));
}

ConditionResult judge(const scenario::ElapsedCondition& c, const Facts& facts) {
  const RunContext& run = *facts.bound.run;
  const raft::Time since = run.moment(c.since)->at;
  const raft::Duration held = run.view().held_since(since);
  const ConditionResult result = judge_period(run.now() - since, c);
  const bool needs_frozen_timers =
      c.at_most && run.now() - since > *c.at_most && run.now() - since - held <= *c.at_most;
  return needs_frozen_timers ? undecided(with_frozen_timers(result.observed, held)) : result;
}

std::string clause(const scenario::LatencyCondition& c, const BoundCondition&) {
  return fmt::format("{}% of the {}{} took at most {}", c.percentile,
                     c.of.empty() ? "operations" : c.of, since_text(c.since),
                     scenario::duration_text(c.at_most));
}

ConditionResult judge(const scenario::LatencyCondition& c, const Facts& facts) {
  const RunContext& run = *facts.bound.run;
  const scenario::Threshold limit{.statistic = scenario::Threshold::Statistic::percentile,
                                  .percentile = c.percentile,
                                  .comparison = scenario::Threshold::Comparison::at_most,
                                  .limit = static_cast<double>(c.at_most.count()),
                                  .of = c.of};
  return judge_latency(limit, {run.moment(c.since)->at, std::min(run.now(), facts.bound.until)},
                       run);
}

std::string clause(const scenario::GapCondition& c, const BoundCondition&) {
  return fmt::format("the longest time without an answer{} is {}", since_text(c.since),
                     period_text(c));
}

ConditionResult judge(const scenario::GapCondition& c, const Facts& facts) {
  const RunContext& run = *facts.bound.run;
  const Measurements::Gaps gaps = run.measurements().gaps({run.moment(c.since)->at, run.now()});
  if (gaps.seen.empty()) return undecided("no client has sent a request in that time");
  const raft::Duration seen = percentile_of(gaps.seen, 100);
  const raft::Duration possible = percentile_of(gaps.possible, 100);
  ConditionResult result = judge_period(seen, c);
  if (c.at_most && seen > *c.at_most) {
    if (const raft::Duration held = run.view().held_since(run.moment(c.since)->at);
        seen - held <= *c.at_most)
      return undecided(with_frozen_timers(result.observed, held));
    result.observed += gaps.longest_text(run.started_at());
    result.history_lines = gaps.longest_lines();
  }
  const bool is_refuted = possible < c.at_least || (c.at_most && seen > *c.at_most);
  if (is_refuted) return result;
  if (c.at_most && !run.measurements().first_service())
    return undecided("no request has succeeded yet");
  if (result.met && judge_period(possible, c).met) return result;
  return undecided(fmt::format("{}, but {}", result.observed, doubt_text(gaps)));
}

std::string clause(const scenario::CountCondition& c, const BoundCondition&) {
  return fmt::format("'{}' matches {}", describe(c.of), quantity(c, "node"));
}

ConditionResult judge(const scenario::CountCondition& c, const Facts& facts) {
  const Nodes nodes = facts.bound.run->peek(c.of);
  return {is_within(nodes.size(), c),
          fmt::format("'{}' matches {}", describe(c.of), describe(nodes))};
}

std::string clause(const scenario::DownCondition& c, const BoundCondition& bound) {
  return subject(c.nodes, bound) + " is down";
}

ConditionResult judge(const scenario::DownCondition& c, const Facts& facts) {
  const Nodes& nodes = facts.nodes_of(c.nodes);
  const auto up =
      std::ranges::find_if(nodes, [&](raft::NodeId node) { return facts.view.is_running(node); });
  if (up != nodes.end()) return {false, node::node_name(*up) + " is up"};
  return {!nodes.empty(), describe(nodes) + " is down"};
}

std::string clause(const scenario::AcceptedCondition& c, const BoundCondition&) {
  return "a connected node accepted a command of " + c.start;
}

ConditionResult judge(const scenario::AcceptedCondition& c, const Facts& facts) {
  const Nodes nodes =
      facts.bound.run->peek({.kind = scenario::Target::Kind::remembered, .id = c.start});
  return {!nodes.empty(), describe(nodes) + " accepted"};
}

std::string clause(const scenario::TermChangedCondition& c, const BoundCondition&) {
  const bool changed = c.word == scenario::TermChangedCondition::Word::changed;
  return fmt::format("the term has {}changed since {}", changed ? "" : "not ", c.since);
}

ConditionResult judge(const scenario::TermChangedCondition& c, const Facts& facts) {
  const raft::Term before = facts.bound.run->moment(c.since)->term;
  const bool changed = facts.view.term() != before;
  return {changed == (c.word == scenario::TermChangedCondition::Word::changed),
          fmt::format("the highest term was {} and is {}", before.value, facts.view.term().value)};
}

}  // namespace run
