// SPDX-License-Identifier: Apache-2.0
// A cluster whose behaviour a test scripts. It boots nodes, confirms rules and answers status
// requests by itself; the test decides which node leads, which entries are committed and which
// nodes answer.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "orchestrator/run/interpreter.h"

namespace run {

using Phase = evidence::Operation::Phase;

inline raft::NodeId n(std::uint64_t number) {
  return {number};
}
inline scenario::Duration ms(std::int64_t number) {
  return scenario::Duration(number * 1000);
}

scenario::Scenario three_nodes(std::vector<scenario::Step> steps);
scenario::Step step(decltype(scenario::Step::action) action, int line = 0);
scenario::Target node_target(std::uint64_t number);
scenario::Target target(scenario::Target::Kind kind, unsigned number = 0);
scenario::Target remembered(const std::string& id);
scenario::FaultStep isolate(scenario::Target target, const std::string& id = "cut",
                            std::optional<scenario::Duration> duration = {});
scenario::FaultStep kill(scenario::Target target,
                         std::optional<scenario::Duration> restart_after = {});
scenario::WaitForStep wait_for(scenario::Condition condition, scenario::Duration timeout = ms(5000),
                               std::string as = "");
scenario::ExpectStep expect(scenario::Condition condition);
scenario::LeaderCondition leader(
    scenario::LeaderCondition::Kind kind = scenario::LeaderCondition::Kind::one);

class ScriptedCluster {
 public:
  explicit ScriptedCluster(scenario::Scenario scenario);

  // Starts the run and boots the nodes.
  void boot();
  // Advances the time and delivers the events that are due, until the run ends.
  void pass(scenario::Duration duration);
  void pass_until_over() { pass(ms(300'000)); }

  // The test's script.
  void lead(std::uint64_t node, std::uint64_t term);  // all other connected nodes follow
  void report(std::uint64_t node, raft::Role role, std::uint64_t term, std::uint64_t leader);
  void silence(std::uint64_t node) { silent_.insert(n(node)); }
  void apply_at(std::uint64_t node, std::uint64_t index);   // only this node
  void append_at(std::uint64_t node, std::uint64_t index);  // without committing it
  void snapshot_at(std::uint64_t node, std::uint64_t index);
  void log_event(std::uint64_t node, const std::string& event);
  void crash(std::uint64_t node);
  void deliver(const cluster::Event& event);
  void stop(RunEnded::Reason reason);

  bool takes_commands = true;       // the leader commits commands at once, and all apply them
  std::set<raft::NodeId> apply;     // the nodes that apply commands; empty: all
  std::set<std::string> forgotten;  // clients that get `expired` once
  bool acknowledges_rules = true;
  std::set<raft::NodeId> hard_of_hearing;  // do not confirm changes of their machines
  std::set<raft::NodeId> paused;           // by the interpreter
  proxy::Sums sums;                        // the proxy's message counts
  // The configuration in all status reports. A node reports it as committed once it has applied its
  // index.
  raft::Configuration configuration;
  raft::Index configuration_index;
  // The leader's answers to the next membership changes and transfers. After these it performs
  // them, if takes_commands is set.
  std::deque<raft::Proposal::Refusal> refusals;

  // The observed results.
  raft::Time now() const { return now_; }
  bool over() const { return interpreter_.finished(); }
  const Interpreter& interpreter() const { return interpreter_; }
  const std::vector<proxy::Change>& changes() const { return changes_; }
  // The faults that were sent to nodes, and the default values that end them.
  const std::vector<std::pair<raft::NodeId, node::MachineFault>>& machine_changes() const {
    return machine_changes_;
  }
  const std::vector<evidence::Operation>& history() const { return history_; }
  // The requests to leaders, and their receivers. Excludes status requests and client requests.
  template <class Question>
  std::vector<std::pair<raft::NodeId, Question>> asked() const {
    std::vector<std::pair<raft::NodeId, Question>> found;
    for (const auto& [node, message] : asked_) {
      if (const auto* one = std::get_if<Question>(&message)) found.emplace_back(node, *one);
    }
    return found;
  }
  std::vector<raft::Time> go_times(
      std::uint64_t node) const;  // the arrival times of its `go` messages
  template <class Kind>
  std::vector<Kind> recorded() const {
    std::vector<Kind> found;
    for (const auto& [at, event] : recorded_) {
      if (const auto* one = get_event<Kind>(event)) found.push_back(*one);
    }
    return found;
  }
  // The time of the first event of this kind, since the start of the run.
  template <class Kind>
  std::optional<scenario::Duration> when() const {
    for (const auto& [at, event] : recorded_) {
      if (get_event<Kind>(event)) return at;
    }
    return std::nullopt;
  }
  // The expectation that failed. Fails the test if all were met.
  Expectation failure() const;
  RunEnded::Reason ended() const;

 private:
  struct Node {
    std::uint32_t incarnation = 0;
    bool up = false;
    raft::Role role = raft::Role::follower;
    raft::Term term;
    raft::NodeId leader;
    raft::Index last;  // of its log, if that is longer than `applied`
    raft::Index applied;
    raft::Index snapshot;
  };

  raft::Time wake() const;
  void perform(Output output);
  void act(const Record& record);
  void act(const StartNode& start);
  void act(const KillNode& kill);
  void act(const OrderDisk&) {}  // its nodes have no disks
  void act(const PublishAddresses&) {}
  void act(const WriteBack&) {}
  void act(const AskClerk&) { ADD_FAILURE() << "no scripted kind has clerks"; }
  void act(const SendToNode& send);
  void act(const proxy::Command& command);
  void change_machine(raft::NodeId node, const node::ChangeMachine& change);
  void serve(raft::NodeId node, const node::ClientRequest& request);
  void answer(raft::NodeId node, const node::ChangeMembers& change);
  void answer(raft::NodeId node, const node::TransferLeadership& transfer);
  bool refuses(raft::NodeId node, std::uint64_t question);
  void send_status(raft::NodeId node, std::uint64_t id);
  void soon(cluster::Event event, scenario::Duration latency = ms(1));

  const scenario::Scenario scenario_;
  Interpreter interpreter_;
  raft::Time now_{ms(1000)};
  std::multimap<raft::Time, cluster::Event> events_;
  std::map<raft::NodeId, Node> nodes_;
  std::set<raft::NodeId> silent_;
  raft::Index last_index_;
  std::vector<std::pair<scenario::Duration, RunEvent>> recorded_;
  std::vector<proxy::Change> changes_;
  std::vector<std::pair<raft::NodeId, node::MachineFault>> machine_changes_;
  std::vector<evidence::Operation> history_;
  std::multimap<raft::NodeId, raft::Time> go_times_;
  std::vector<std::pair<raft::NodeId, node::ToNode>> asked_;
};

}  // namespace run
