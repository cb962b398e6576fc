// SPDX-License-Identifier: Apache-2.0
// Writes the decoded traffic of servers, message by message, and judges it.
#pragma once

#include <gtest/gtest.h>

#include "orchestrator/checks/check.h"
#include "orchestrator/checks/points/reached_points.h"

namespace wire_stories {

using enum node::WireType;
using node::WireChange, node::WireEntry, node::WireMessage;
using Ids = std::set<std::string>;
using Number = std::uint64_t;

inline WireMessage ask(Number term, Number index, Number its_term) {
  return {request_vote, term, index, its_term};
}
inline WireMessage vote(Number term) {
  return {.type = request_vote_reply, .term = term, .success = true};
}
inline WireMessage ack(Number term, Number index) {
  return {.type = append_entries_reply, .term = term, .log_index = index, .success = true};
}
inline WireMessage append(Number term, Number after, Number its_term, Number commit,
                          std::vector<WireEntry> entries = {}) {
  return {entries.empty() ? heartbeat : append_entries,
          term,
          after,
          its_term,
          commit,
          {},
          std::move(entries)};
}
inline WireMessage of_read(node::WireType type, Number term, std::optional<Number> index = {}) {
  return {.type = type, .term = term, .log_index = index, .read = "r"};
}

// It begins with n1 as the leader of term 1, which has committed entry 1 on all voters.
class Story {
 public:
  explicit Story(Number voters = 3, node::Promises promises = {}, bool has_driver = true)
      : voters_(voters) {
    evidence::RunStarted started;
    started.offered = {"wire"};
    started.terms.promises = std::move(promises);
    started.takes_requests = has_driver;
    fault(started);
    checks_ = *checks::make_checks(
        {"election_safety", "log_matching", "leader_completeness", "commit_safety",
         "configuration_changes", "acknowledged_when_durable", "conformance"},
        run_);
    for (Number node = 1; node <= 5; ++node)
      start(node);
    if (has_driver)
      fault(evidence::Expectation{0, 0, "", true, "", evidence::Expectation::About::scenario});
    else
      fault(evidence::StepFired{});
    for (Number node = 2; node <= voters; ++node)
      call(1, node, ask(1, 0, 0), vote(1));
    for (Number node = 2; node <= voters; ++node)
      call(1, node, append(1, 0, 0, 0, {{1, "a"}}), ack(1, 1));
    for (Number node = 2; node <= voters; ++node)
      pass(1, node, append(1, 1, 1, 1));
  }

  template <class Detail>
  void fault(const Detail& detail) {
    evidence::FaultEvent event;
    event.at = now_ += std::chrono::milliseconds(1);
    event.detail = detail;
    run_.on_fault(event);
    points_.on_fault(event);
  }
  template <class Detail>
  void log(Number node, const Detail& detail) {
    evidence::NodeEvent event;
    event.node = {node};
    event.where = {evidence::file_of(event.node), ++lines_};
    event.at = now_ += std::chrono::milliseconds(1);
    event.incarnation = incarnations_[node];
    event.detail = detail;
    run_.on_node(event);
    points_.on_node(event);
    for (const checks::NamedCheck& one : checks_)
      one.check->on_node(event);
  }
  void start(Number node, bool wiped = false) {
    ++incarnations_[node];
    evidence::Started started;
    started.wiped = wiped;
    for (raft::NodeId voter{1}; voter.value <= voters_; ++voter)
      started.first_configuration.voters.push_back(voter);
    log(node, started);
    log(node, evidence::LogSynced{syncs_[node], now_});
    log(node, evidence::WireTotals{0, 0, true, true, ""});
  }
  void wait(raft::Duration time) { now_ += time; }
  const replay::Replay& run() const { return run_; }
  void sync(Number node) { log(node, evidence::LogSynced{++syncs_[node], now_}); }
  void lose(Number from, Number to, const WireMessage& message) {
    log(from, evidence::OnWire{true, {to}, 0, 0, message});
  }
  void pass(Number from, Number to, const WireMessage& message) {
    lose(from, to, message);
    log(to, evidence::OnWire{false, {from}, 0, 0, message});
  }
  void call(Number from, Number to, const WireMessage& request, const WireMessage& reply) {
    pass(from, to, request);
    sync(to);
    pass(to, from, reply);
  }

  // One phase of the operation of a client that has no other.
  void operate(evidence::Operation::Phase phase, node::OpKind op, Number node,
               const std::string& value = "") {
    evidence::Operation operation;
    operation.at = now_ += std::chrono::milliseconds(1);
    operation.phase = phase;
    operation.client = op == node::OpKind::get ? "reader" : "writer";
    operation.op = op;
    operation.value = value;
    operation.node = {node};
    points_.on_operation(operation);
    for (const checks::NamedCheck& one : checks_)
      one.check->on_operation(operation);
  }
  void write_at(Number node) {
    operate(evidence::Operation::Phase::invoke, node::OpKind::put, node, "a");
    operate(evidence::Operation::Phase::ok, node::OpKind::put, node);
  }
  void read_at(Number node) {
    operate(evidence::Operation::Phase::invoke, node::OpKind::get, node);
    now_ += std::chrono::milliseconds(50);
  }
  std::uint64_t reached(checks::Point point) { return points_.finish()[point]; }

  Ids broken() {
    Ids ids;
    for (const checks::NamedCheck& one : checks_) {
      const checks::CheckResult result = one.check->finish(one.name, {true, {}});
      EXPECT_NE(result.verdict, checks::Verdict::unknown) << result.message;
      said += result.message + result.saw;
      cited += result.lines.size();
      if (!result.broken.empty()) failures.push_back(result);
      for (const checks::BrokenRule& rule : result.broken)
        ids.insert(rule.rule);
      for (const checks::LedgerEntry& entry : result.ledger)
        states[entry.rule] = entry.state();
    }
    return ids;
  }

  std::string said;
  std::size_t cited = 0;                      // lines of evidence
  std::map<std::string, std::string> states;  // by rule
  std::vector<checks::CheckResult> failures;

 private:
  Number voters_;
  replay::Replay run_;
  checks::ReachedPoints points_{run_};
  std::vector<checks::NamedCheck> checks_;
  std::map<Number, std::uint32_t> incarnations_;
  std::map<Number, Number> syncs_;
  std::uint32_t lines_ = 0;
  raft::Time now_{};
};

}  // namespace wire_stories
