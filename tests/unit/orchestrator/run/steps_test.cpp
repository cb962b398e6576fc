// SPDX-License-Identifier: Apache-2.0
// Booting, the steps fault, restart, heal, sleep and repeat, and the reasons for which a run ends.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/scenario/reader.h"
#include "tests/unit/orchestrator/run/scripted_cluster.h"

namespace run {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

std::vector<proxy::Link> links(const proxy::Change& change) {
  return std::get<proxy::AddRule>(change).rule.match.links;
}

proxy::Link link_from(std::uint32_t src, std::uint32_t dst) {
  return {proxy::Address{src}, proxy::Address{dst}};
}

TEST(Steps, all_nodes_start_their_timers_once_all_are_ready) {
  ScriptedCluster cluster(three_nodes({step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  EXPECT_THAT(cluster.go_times(1), SizeIs(1));
  EXPECT_EQ(cluster.go_times(1), cluster.go_times(3));
  EXPECT_THAT(cluster.recorded<NodeStarted>(), SizeIs(3));
  EXPECT_EQ(cluster.recorded<NodeReady>().front().pid, 4711);
  EXPECT_EQ(cluster.recorded<RunStarted>().front().nodes, 3u);
}

TEST(Steps, run_one_after_the_other) {
  ScriptedCluster cluster(
      three_nodes({step(scenario::SleepStep{ms(100)}), step(scenario::HealStep{}),
                   step(scenario::SleepStep{ms(50)})}));
  cluster.boot();
  cluster.pass(ms(99));
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(1));
  cluster.pass(ms(2));
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(3));
  EXPECT_EQ(cluster.recorded<StepFired>()[2].number, 3);
}

TEST(Steps, repeat_can_be_nested) {
  const std::vector<scenario::Step> inner = {step(scenario::SleepStep{ms(1)})};
  ScriptedCluster cluster(three_nodes({step(scenario::RepeatStep{
      3, {step(scenario::RepeatStep{2, inner}), step(scenario::SleepStep{ms(1)})}})}));
  cluster.boot();
  cluster.pass(ms(50));
  std::vector<int> numbers;
  for (const StepFired& fired : cluster.recorded<StepFired>())
    numbers.push_back(fired.number);
  EXPECT_THAT(numbers, ElementsAre(1, 2, 3, 3, 4, 2, 3, 3, 4, 2, 3, 3, 4));
}

TEST(Steps, a_partition_heals_after_its_duration) {
  ScriptedCluster cluster(three_nodes(
      {step(isolate(node_target(2), "cut", ms(100))), step(scenario::SleepStep{ms(500)})}));
  cluster.boot();
  cluster.pass(ms(5));
  ASSERT_THAT(cluster.changes(), SizeIs(1));
  EXPECT_THAT(links(cluster.changes()[0]),
              ElementsAre(link_from(1, 2), link_from(2, 1), link_from(2, 3), link_from(3, 2)));
  EXPECT_TRUE(cluster.interpreter().view().is_isolated(n(2)));
  EXPECT_EQ(cluster.recorded<FaultStarted>().front().targets, std::vector{n(2)});
  cluster.pass(ms(100));
  ASSERT_THAT(cluster.changes(), SizeIs(2));
  EXPECT_EQ(std::get<proxy::RemoveRule>(cluster.changes()[1]).id, "cut");
  EXPECT_FALSE(cluster.interpreter().view().is_isolated(n(2)));
  EXPECT_EQ(cluster.recorded<FaultEnded>().front().id, "cut");
}

TEST(Steps, a_fault_step_ends_when_the_proxy_confirms_the_rule) {
  ScriptedCluster cluster(three_nodes({step(isolate(node_target(2))), step(scenario::HealStep{}),
                                       step(scenario::SleepStep{ms(100)})}));
  cluster.acknowledges_rules = false;
  cluster.boot();
  cluster.pass(ms(1000));
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(1));
  cluster.deliver(cluster::NetworkReport{proxy::Done{1}});
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(2));
  EXPECT_TRUE(std::holds_alternative<proxy::HealAll>(cluster.changes().back()));
}

TEST(Steps, a_fault_with_the_same_id_replaces_the_first) {
  ScriptedCluster cluster(
      three_nodes({step(scenario::RepeatStep{2, {step(isolate(node_target(1)))}}),
                   step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  cluster.pass(ms(50));
  ASSERT_THAT(cluster.changes(), SizeIs(3));
  EXPECT_TRUE(std::holds_alternative<proxy::RemoveRule>(cluster.changes()[1]));
  EXPECT_THAT(cluster.recorded<FaultEnded>(), SizeIs(1));
}

TEST(Steps, nodes_outside_the_majority_group_count_as_isolated) {
  scenario::PartitionFault fault;
  fault.groups = {node_target(3)};
  ScriptedCluster cluster(three_nodes(
      {step(scenario::FaultStep{fault, "split", {}, false}), step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  cluster.pass(ms(5));
  EXPECT_THAT(links(cluster.changes()[0]),
              ElementsAre(link_from(1, 3), link_from(2, 3), link_from(3, 1), link_from(3, 2)));
  EXPECT_THAT(cluster.interpreter().view().connected(), ElementsAre(n(1), n(2)));
}

TEST(Steps, loss_and_delay_become_rules) {
  scenario::LinkFault loss{.effect = proxy::Loss{15}};
  loss.link.selection.messages = {proxy::MessageName::append_entries};
  scenario::LinkFault delay{.effect = proxy::Delay{ms(80), ms(40), proxy::Distribution::normal}};
  delay.link.src = node_target(1);
  delay.link.dst = node_target(3);
  ScriptedCluster cluster(three_nodes({step(scenario::FaultStep{loss, "lossy", {}, true}),
                                       step(scenario::FaultStep{delay, "slow", {}, false}),
                                       step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  cluster.pass(ms(10));
  ASSERT_THAT(cluster.changes(), SizeIs(2));
  const auto& first = std::get<proxy::AddRule>(cluster.changes()[0]).rule;
  EXPECT_EQ(first, (proxy::Rule{"lossy", {.selection = loss.link.selection}, proxy::Loss{15}}));
  const auto& second = std::get<proxy::AddRule>(cluster.changes()[1]).rule;
  EXPECT_EQ(second, (proxy::Rule{"slow",
                                 {.src = {proxy::Address{1}}, .dst = {proxy::Address{3}}},
                                 proxy::Delay{ms(80), ms(40), proxy::Distribution::normal}}));
  EXPECT_TRUE(cluster.recorded<FaultStarted>()[0].may_not_match);
}

TEST(Steps, release_lets_held_messages_go) {
  const scenario::LinkFault hold{.effect = proxy::Hold{}};
  ScriptedCluster cluster(three_nodes({step(scenario::FaultStep{hold, "votes", {}, true}),
                                       step(scenario::ReleaseStep{"votes", {2, 1}}),
                                       step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  cluster.pass(ms(10));
  ASSERT_THAT(cluster.changes(), SizeIs(2));
  EXPECT_EQ(std::get<proxy::Release>(cluster.changes()[1]), (proxy::Release{"votes", {2, 1}}));
}

TEST(Steps, a_fault_can_concern_the_messages_of_clients) {
  scenario::LinkFault cut{.effect = proxy::Loss{100}};
  cut.link.src = scenario::Target{.kind = scenario::Target::Kind::clients};
  cut.link.dst = node_target(1);
  ScriptedCluster cluster(three_nodes(
      {step(scenario::FaultStep{cut, "cut", {}, true}), step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  cluster.pass(ms(10));
  ASSERT_THAT(cluster.changes(), SizeIs(1));
  EXPECT_EQ(std::get<proxy::AddRule>(cluster.changes()[0]).rule.match.src,
            std::vector{proxy::kClients});
  EXPECT_THAT(cluster.recorded<FaultStarted>()[0].targets, ElementsAre(n(1)));
}

TEST(Steps, kill_waits_for_the_exit_and_restart_for_readiness) {
  ScriptedCluster cluster(three_nodes(
      {step(kill(node_target(2))), step(scenario::RestartStep{target(scenario::Target::Kind::all)}),
       step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  EXPECT_THAT(cluster.recorded<NodeKilled>(), SizeIs(1));
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(1));
  cluster.pass(ms(1));
  EXPECT_THAT(cluster.recorded<NodeExited>(), SizeIs(1));
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(2));
  EXPECT_THAT(cluster.go_times(2), SizeIs(1));
  cluster.pass(ms(1));
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(3));
  EXPECT_EQ(cluster.recorded<NodeStarted>().back().incarnation, 2u);
  EXPECT_THAT(cluster.go_times(2), SizeIs(2)) << "its timers start at once";
  EXPECT_THAT(cluster.go_times(1), SizeIs(1));
}

TEST(Steps, restart_after_happens_in_the_background) {
  ScriptedCluster cluster(
      three_nodes({step(kill(node_target(2), ms(50))), step(scenario::SleepStep{ms(200)})}));
  cluster.boot();
  cluster.pass(ms(45));
  EXPECT_FALSE(cluster.interpreter().view().at(n(2)).up);
  cluster.pass(ms(10));
  EXPECT_TRUE(cluster.interpreter().view().at(n(2)).ready);
}

TEST(Steps, an_early_restart_waits_for_the_exit) {
  ScriptedCluster cluster(
      three_nodes({step(kill(node_target(2), ms(0))), step(scenario::SleepStep{ms(200)})}));
  cluster.boot();
  cluster.pass(ms(5));
  EXPECT_EQ(cluster.interpreter().view().at(n(2)).incarnation, 2u);
}

// n2 starts before its time, and is killed again to stay down.
TEST(Steps, a_restart_after_is_forgotten_when_the_node_starts) {
  ScriptedCluster cluster(
      three_nodes({step(kill(node_target(2), ms(100))), step(scenario::RestartStep{node_target(2)}),
                   step(kill(node_target(2))), step(scenario::SleepStep{ms(1000)})}));
  cluster.boot();
  cluster.pass(ms(500));
  EXPECT_FALSE(cluster.interpreter().view().at(n(2)).up);
  EXPECT_EQ(cluster.interpreter().view().at(n(2)).incarnation, 2u);
}

TEST(Steps, no_node_starts_after_the_end_of_the_run) {
  ScriptedCluster cluster(
      three_nodes({step(kill(node_target(2), ms(0))), step(scenario::SleepStep{ms(200)})}));
  cluster.boot();
  cluster.stop(RunEnded::Reason::time_limit);
  cluster.deliver(cluster::NodeExited{n(2), 1, true, -1, 9, ""});
  EXPECT_THAT(cluster.recorded<NodeStarted>(), SizeIs(3));
}

TEST(Steps, a_kill_is_recorded_when_the_process_has_exited) {
  ScriptedCluster cluster(
      three_nodes({step(kill(node_target(2))), step(scenario::SleepStep{ms(200)})}));
  cluster.boot();
  EXPECT_THAT(cluster.recorded<NodeKilled>(), SizeIs(1));
  EXPECT_THAT(cluster.recorded<FaultStarted>(), IsEmpty());
  cluster.pass(ms(1));
  EXPECT_THAT(cluster.recorded<FaultStarted>(), SizeIs(1));
}

TEST(Steps, a_fault_on_the_leader_waits_for_a_leader) {
  ScriptedCluster cluster(three_nodes(
      {step(isolate(target(scenario::Target::Kind::leader))), step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  cluster.pass(ms(300));
  EXPECT_THAT(cluster.changes(), IsEmpty());
  cluster.lead(3, 1);
  cluster.pass(ms(5));
  EXPECT_EQ(cluster.recorded<FaultStarted>().front().targets, std::vector{n(3)});
  EXPECT_EQ(cluster.recorded<TargetResolved>().front().word, "leader");
}

// No node is to blame for a scenario that cannot go on.
TEST(Steps, a_fault_that_matches_no_node_ends_the_run) {
  ScriptedCluster cluster(three_nodes({step(isolate(target(scenario::Target::Kind::leader)), 12),
                                       step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  cluster.pass(ms(6000));
  EXPECT_EQ(cluster.failure().line, 12);
  EXPECT_EQ(cluster.failure().about, Expectation::About::scenario);
  EXPECT_THAT(cluster.failure().observed, HasSubstr("no connected node leads"));
  EXPECT_EQ(cluster.ended(), RunEnded::Reason::expectation_failed);
}

// The outcome of `last` after n1 was killed.
std::optional<Expectation> outcome_after_a_kill(const scenario::Step& last) {
  ScriptedCluster cluster(
      three_nodes({step(kill(node_target(1))), last, step(scenario::SleepStep{ms(1000)})}));
  cluster.boot();
  cluster.pass(ms(500));
  if (cluster.recorded<Expectation>().empty()) return std::nullopt;
  return cluster.failure();
}

TEST(Steps, a_step_that_has_nobody_to_act_on_ends_the_run) {
  const scenario::MachineFault slow{node_target(1), node::SlowDown{ms(2)}};
  const scenario::MachineFault pause{node_target(1), node::Pause::begun()};
  const std::vector<std::pair<scenario::Step, std::string>> in_vain{
      {step(kill(node_target(1))), "n1 is down"},
      {step(scenario::FaultStep{slow, "slow", {}, false}), "n1 is down"},
      {step(scenario::FaultStep{pause, "still", {}, false}), "n1 is down"},
      {step(scenario::RestartStep{node_target(2)}), "all are up"},
      {step(scenario::HealStep{"cut"}), "it has ended already"}};
  for (const auto& [last, observed] : in_vain) {
    const auto outcome = outcome_after_a_kill(last);
    ASSERT_TRUE(outcome) << observed;
    EXPECT_THAT(outcome->observed, HasSubstr(observed));
    EXPECT_EQ(outcome->about, Expectation::About::scenario);
  }
  scenario::FaultStep allowed = kill(node_target(1));
  allowed.may_not_match = true;
  EXPECT_FALSE(outcome_after_a_kill(step(allowed)));
  EXPECT_FALSE(outcome_after_a_kill(step(kill(target(scenario::Target::Kind::all)))));
  EXPECT_FALSE(outcome_after_a_kill(step(scenario::RestartStep{node_target(1)})));
  EXPECT_FALSE(outcome_after_a_kill(step(scenario::HealStep{})));
}

TEST(Steps, restart_all_may_find_all_nodes_up) {
  ScriptedCluster cluster(
      three_nodes({step(scenario::RestartStep{target(scenario::Target::Kind::all)}),
                   step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  cluster.pass(ms(50));
  EXPECT_THAT(cluster.recorded<Expectation>(), IsEmpty());
}

TEST(Steps, a_fault_with_may_not_match_does_not_wait) {
  scenario::FaultStep fault = isolate(target(scenario::Target::Kind::leader));
  fault.may_not_match = true;
  ScriptedCluster cluster(three_nodes({step(fault), step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  cluster.pass(ms(5));
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(2));
  EXPECT_THAT(cluster.recorded<FaultStarted>(), IsEmpty());
  EXPECT_THAT(cluster.recorded<Expectation>(), IsEmpty());
}

TEST(Steps, an_unexpected_exit_ends_the_run) {
  ScriptedCluster cluster(three_nodes({step(scenario::SleepStep{ms(1000)})}));
  cluster.boot();
  cluster.crash(2);
  cluster.pass(ms(5));
  EXPECT_TRUE(cluster.over());
  EXPECT_EQ(cluster.ended(), RunEnded::Reason::node_exited);
  EXPECT_FALSE(cluster.recorded<NodeExited>().front().expected);
  EXPECT_EQ(cluster.recorded<NodeExited>().front().reason, "assertion failed");
}

TEST(Steps, a_refused_rule_is_a_harness_error) {
  ScriptedCluster cluster(three_nodes({step(scenario::SleepStep{ms(1000)})}));
  cluster.boot();
  EXPECT_THROW(cluster.deliver(cluster::NetworkReport{proxy::Refused{1, "no node n9"}}),
               evidence::HarnessError);
}

TEST(Steps, a_disk_knows_where_to_halt_before_its_process_starts) {
  const auto read = scenario::read_scenario(
      "version: 1\nname: early\n"
      "steps: [while_starting: [{fault: power_loss, target: n2, after: {call: create}}]]\n",
      "early.yaml");
  Interpreter interpreter(std::get<scenario::Scenario>(read), {"processes", "", ""});
  const Output output = interpreter.start(raft::Time(0));
  ASSERT_FALSE(output.actions.empty());
  EXPECT_TRUE(std::holds_alternative<OrderDisk>(output.actions.front()));
}

TEST(Steps, a_node_that_does_not_become_ready_is_a_harness_error) {
  const scenario::Scenario scenario = three_nodes({step(scenario::SleepStep{ms(1000)})});
  Interpreter interpreter(scenario, {"scripted", "", ""});
  interpreter.start(raft::Time(0));
  ASSERT_TRUE(interpreter.wake_at());
  EXPECT_THROW(interpreter.on_event(cluster::DeadlineReached{}, *interpreter.wake_at()),
               evidence::HarnessError);
}

TEST(Steps, a_time_limit_is_recorded_once) {
  ScriptedCluster cluster(three_nodes({step(scenario::SleepStep{ms(1000)}, 5)}));
  cluster.boot();
  cluster.stop(RunEnded::Reason::time_limit);
  EXPECT_TRUE(cluster.over());
  EXPECT_EQ(cluster.ended(), RunEnded::Reason::time_limit);
  EXPECT_THAT(cluster.failure().observed, HasSubstr("sleep 1s"));
  EXPECT_EQ(cluster.failure().about, Expectation::About::scenario);
}

TEST(Steps, an_interrupt_ends_the_run) {
  ScriptedCluster cluster(three_nodes({step(scenario::SleepStep{ms(1000)})}));
  cluster.boot();
  cluster.deliver(cluster::Interrupted{2});
  EXPECT_EQ(cluster.ended(), RunEnded::Reason::interrupted);
}

}  // namespace
}  // namespace run
