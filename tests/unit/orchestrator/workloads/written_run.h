// SPDX-License-Identifier: Apache-2.0
// A run that a test writes event by event, for the checks of the workloads.
#pragma once

#include <map>
#include <string>
#include <variant>
#include <vector>

#include <gmock/gmock.h>

#include "orchestrator/checks/amounts.h"
#include "orchestrator/checks/check.h"
#include "orchestrator/workloads/analysis.h"

namespace workloads {

using namespace checks;  // NOLINT(google-build-using-namespace)
using node::OpKind;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

// Each event takes a millisecond. The election timeout is 100 ms.
class WrittenRun {
 public:
  using Phase = evidence::Operation::Phase;
  using Event = std::variant<evidence::FaultEvent, evidence::Operation, evidence::NodeEvent>;

  explicit WrittenRun(const std::string& workload, const node::Promises& promises = {})
      : workload_(workload) {
    evidence::RunStarted started;
    started.nodes = 3;
    started.workload = workload;
    started.offered = {"leader"};
    started.terms.promises = promises;
    happen(started);
    evidence::Started process;
    process.first_configuration.voters = {{1}, {2}, {3}};
    process.election_timeout_max = std::chrono::milliseconds(100);
    of_node(1, process);
    happen(evidence::StepFired{1, "workload"});
  }

  raft::Time now() const { return now_; }
  void wait(int milliseconds) { now_ += std::chrono::milliseconds(milliseconds); }

  void happen(evidence::FaultEvent::Detail detail) {
    events.emplace_back(evidence::FaultEvent{
        {evidence::Where::kFaults, ++fault_lines_}, now_, "", std::move(detail)});
    wait(1);
  }
  void begin_fault(const std::string& name, std::optional<node::MachineFault> machine = {}) {
    evidence::FaultStarted fault;
    fault.id = fault.fault = name;
    fault.targets = {raft::NodeId{2}};
    fault.machine = std::move(machine);
    happen(fault);
  }
  void heal(const std::string& name) { happen(evidence::FaultEnded{name}); }
  void power_loss() {
    begin_fault("power_loss");
    happen(evidence::NodeKilled{raft::NodeId{2}, 1, node::ProcessEnd::power_lost});
    report_disk(2, node::DiskEffect::lost, "write was removed");
    happen(evidence::NodeReady{raft::NodeId{2}, 2, 0});
  }
  void end_process(unsigned node, node::ProcessEnd how) {
    happen(evidence::NodeKilled{raft::NodeId{node}, 1, how});
    happen(evidence::NodeReady{raft::NodeId{node}, 2, 0});
  }
  void report_disk(unsigned node, node::DiskEffect effect, const std::string& text) {
    happen(evidence::DiskEvent{raft::NodeId{node}, {effect, node::DiskCall::write, "wal", text}});
  }
  void name_members(unsigned node, const evidence::NamedMembers& members) {
    of_node(node, members);
  }
  void elect(unsigned node) { of_node(node, evidence::RoleChanged{}); }

  void invoke(const std::string& client, OpKind op, const std::string& key,
              const node::RequestFields& fields = {}) {
    evidence::Operation& call = open_[client];
    call.client = client;
    ++call.request;
    call.op = op;
    call.key = key;
    call.error.reset();
    add(call, Phase::invoke, node::is_of_register(op) ? fields.value : node::text_of(op, fields));
  }
  void answer(const std::string& client, const node::ReplyFields& fields = {}, unsigned node = 1) {
    evidence::Operation& call = open_.at(client);
    call.node = raft::NodeId{node};
    add(call, Phase::ok, node::is_of_register(call.op) ? "" : node::text_of(call.op, fields));
  }
  void refuse(const std::string& client) {
    open_.at(client).error = node::ClientError::mismatch;
    fail(client);
  }
  void fail(const std::string& client) { add(open_.at(client), Phase::fail, ""); }
  void give_up(const std::string& client) { add(open_.at(client), Phase::info, ""); }

  void tell(evidence::Observer& observer) const {
    for (const Event& event : events) {
      if (const auto* fault = std::get_if<0>(&event)) observer.on_fault(*fault);
      if (const auto* operation = std::get_if<1>(&event)) observer.on_operation(*operation);
      if (const auto* line = std::get_if<2>(&event)) observer.on_node(*line);
    }
  }
  CheckResult result(const Ending& ending = {}) const {
    replay::Replay replay;
    tell(replay);
    const NamedCheck check = make_workload_check(workload_, replay).value();
    tell(*check.check);
    EXPECT_FALSE(check.check->failed()) << "the run must go on to its end";
    return check.check->finish(check.name, ending);
  }
  Picture picture() const {
    Recorder recorder;
    tell(recorder);
    return picture_of(recorder.record());
  }
  // "pass", "unknown: ...", or the violation.
  std::string verdict() const {
    const CheckResult found = result();
    if (found.verdict == Verdict::fail) return found.message;
    return found.verdict == Verdict::pass ? "pass" : "unknown: " + found.message;
  }
  // The ids of the rules that fail the run.
  std::vector<std::string> broken() const {
    std::vector<std::string> ids;
    for (const BrokenRule& one : result().broken)
      ids.push_back(one.rule);
    return ids;
  }
  std::vector<std::string> documented() const {
    std::vector<std::string> texts;
    for (const Amount& amount : result().documented)
      texts.push_back(text_of(amount));
    return texts;
  }

  std::vector<Event> events;

 private:
  template <class Detail>
  void of_node(unsigned node, Detail detail) {
    evidence::NodeEvent event;
    event.node = raft::NodeId{node};
    event.where = {evidence::file_of(event.node), ++fault_lines_};
    event.at = now_;
    if (std::is_same_v<Detail, evidence::RoleChanged>) event.role = raft::Role::leader;
    event.detail = std::move(detail);
    events.emplace_back(std::move(event));
  }
  void add(evidence::Operation& call, Phase phase, std::string value) {
    call.where = {evidence::Where::kHistory, ++history_lines_};
    call.at = now_;
    call.phase = phase;
    call.value = std::move(value);
    events.emplace_back(call);
    wait(1);
  }

  std::string workload_;
  raft::Time now_ = std::chrono::seconds(1000);
  std::uint32_t fault_lines_ = 0;
  std::uint32_t history_lines_ = 0;
  std::map<std::string, evidence::Operation> open_;
};

}  // namespace workloads
