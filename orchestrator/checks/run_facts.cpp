// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/run_facts.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "proxy/wire/seconds.h"

namespace checks {

using EndReason = evidence::RunEnded::Reason;

void RunFacts::on_fault(const evidence::FaultEvent& event) {
  if (std::holds_alternative<evidence::LogsClosed>(event.detail)) {
    closed_ = true;
    return;
  }
  last_ = std::max(last_, event.at);
  if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail)) {
    started_ = *started;
    started_at_ = event.at;
  } else if (const auto* ready = std::get_if<evidence::NodeReady>(&event.detail)) {
    ready_.emplace(ready->node, ready->incarnation);
  } else if (const auto* exited = std::get_if<evidence::NodeExited>(&event.detail)) {
    exited_unexpectedly_ = exited_unexpectedly_ || !exited->expected;
  } else if (const auto* expectation = std::get_if<evidence::Expectation>(&event.detail)) {
    expectation_failed_ = expectation_failed_ || !expectation->met;
    // What goes wrong after a missed premise, in the finish, is a doubt of its own.
    if (!expectation->met) has_missed_premise_ = expectation->is_premise;
  } else if (const auto* ended = std::get_if<evidence::RunEnded>(&event.detail)) {
    ended_ = *ended;
  } else if (const auto* test = std::get_if<evidence::TestEvent>(&event.detail)) {
    if (test->report.what != node::TestNews::case_ended) return;
    const node::TestCase& one = test->report.test;
    node::TestCase& known = tests_.try_emplace(one.name, one).first->second;
    if (one.outcome >= known.outcome || one.is_retry) known = one;
  }
}

void RunFacts::on_network(const evidence::NetworkEvent& event) {
  if (const auto* total = std::get_if<evidence::NetworkTotal>(&event.detail)) network_ = *total;
}

void RunFacts::on_node(const evidence::NodeEvent& event) {
  if (const auto* up = std::get_if<evidence::Started>(&event.detail)) {
    logged_start_.emplace(event.node, event.incarnation);
    if (!up->protocol) without_settings_.insert(event.node);
  } else if (const auto* advanced = std::get_if<evidence::CommitAdvanced>(&event.detail)) {
    committed_ = std::max(committed_, advanced->commit_index);
  }
}

std::string RunFacts::gap() const {
  if (!started_) return "faults.jsonl has no run_started line";
  if (!ended_) return "the run was cut short: faults.jsonl has no run_ended line";
  if (!closed_) return "the end of faults.jsonl is missing: it has no logs_closed line";
  if (!network_) return "network.jsonl has no network_total line";
  if (started_->is_squall_node() && !without_settings_.empty()) {
    return fmt::format("{} did not log its Raft settings",
                       node::node_name(*without_settings_.begin()));
  }
  for (const auto& [node, incarnation] : ready_) {
    if (!started_->offers_traces() || logged_start_.contains({node, incarnation})) continue;
    return fmt::format("{} (incarnation {}) was ready, but {} has no started line for it",
                       node::node_name(node), incarnation,
                       evidence::file_name(evidence::file_of(node)));
  }
  return {};
}

std::string RunFacts::contradiction(const std::string& client) const {
  const EndReason reason = ended_ ? ended_->reason : EndReason::completed;
  if (reason == EndReason::completed && !client.empty()) {
    return fmt::format("{} has no outcome for the last operation of {}",
                       evidence::file_name(evidence::Where::kHistory), client);
  }
  if ((reason == EndReason::expectation_failed && !expectation_failed_) ||
      (reason == EndReason::node_exited && !exited_unexpectedly_)) {
    return fmt::format("{} gives {} as the reason for the end of the run, but no line shows it",
                       evidence::file_name(evidence::Where::kFaults), name_of(reason));
  }
  if (network_ && !network_->balanced) {
    return "the totals in network.jsonl do not add up: some message has no outcome";
  }
  return {};
}

std::string RunFacts::cut_short(const Result& result) const {
  if (!ended_) return {};
  const bool stopped = ended_->reason == EndReason::violation && result.verdict != Verdict::fail;
  for (const CheckResult& check : result.checks) {
    if (!stopped || check.excused.empty()) continue;
    return fmt::format("the run was stopped at a violation of {}, with this possible cause: {}",
                       check.excused.front().rule, check.excused.front().cause_text());
  }
  const bool cut = ended_->reason == EndReason::time_limit ||
                   ended_->reason == EndReason::interrupted || stopped;
  return cut ? fmt::format("the run was cut short: {}", name_of(ended_->reason)) : "";
}

void RunFacts::fill(Result& result) const {
  const evidence::NetworkTotal network = network_.value_or(evidence::NetworkTotal{});
  result.numbers = {.seconds = squall::in_seconds(last_ - started_at_),
                    .peers = started_ ? started_->nodes : 0,
                    .messages = network.messages,
                    .bytes = network.bytes,
                    .committed = committed_.value};
  for (const auto& [name, test] : tests_)
    result.tests.push_back(test);
  if (ended_) result.ended = name_of(ended_->reason);
  if (!started_) return;
  result.scenario = started_->scenario;
  result.seed = started_->seed;
  result.cluster = started_->cluster;
  result.run_again = started_->run_again;
  result.commit = started_->commit;
  result.system = started_->system;
}

}  // namespace checks
