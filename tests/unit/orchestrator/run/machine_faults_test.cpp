// SPDX-License-Identifier: Apache-2.0
// Faults of the machines that nodes run on: pause, slow and clock. What is recorded, and when.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/orchestrator/run/scripted_cluster.h"

namespace run {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;
using testing::SizeIs;

scenario::FaultStep pause(scenario::Target target, const std::string& id,
                          std::optional<scenario::Duration> duration = {}) {
  return {scenario::MachineFault{std::move(target), node::Pause::begun()}, id, duration, false};
}

scenario::FaultStep slow(const std::string& id, std::optional<scenario::Duration> duration = {}) {
  return {scenario::MachineFault{node_target(1), node::SlowDown{ms(2)}}, id, duration, false};
}

TEST(MachineFaults, a_paused_node_counts_as_isolated_until_it_resumes) {
  ScriptedCluster cluster(three_nodes(
      {step(pause(node_target(1), "still", ms(100))), step(scenario::SleepStep{ms(500)})}));
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass(ms(5));
  EXPECT_THAT(cluster.paused, ElementsAre(n(1)));
  EXPECT_TRUE(cluster.interpreter().view().is_isolated(n(1)));
  EXPECT_THAT(cluster.changes(), IsEmpty()) << "the proxy is not involved";
  EXPECT_EQ(cluster.recorded<FaultStarted>().front().fault, "pause");
  cluster.pass(ms(100));
  EXPECT_THAT(cluster.paused, IsEmpty());
  EXPECT_FALSE(cluster.interpreter().view().is_isolated(n(1)));
  EXPECT_EQ(cluster.recorded<FaultEnded>().front().id, "still");
}

TEST(MachineFaults, a_node_paused_twice_resumes_after_both_faults) {
  ScriptedCluster cluster(
      three_nodes({step(pause(node_target(1), "a")), step(pause(node_target(1), "b")),
                   step(scenario::HealStep{"a"}), step(scenario::SleepStep{ms(100)}),
                   step(scenario::HealStep{}), step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  cluster.pass(ms(50));
  EXPECT_THAT(cluster.paused, ElementsAre(n(1)));
  cluster.pass(ms(100));
  EXPECT_THAT(cluster.paused, IsEmpty());
}

TEST(MachineFaults, a_pause_ends_when_the_process_exits) {
  ScriptedCluster cluster(
      three_nodes({step(pause(node_target(1), "still")), step(kill(node_target(1), ms(10))),
                   step(scenario::SleepStep{ms(100)}), step(scenario::HealStep{}),
                   step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  cluster.pass(ms(50));
  EXPECT_FALSE(cluster.interpreter().view().is_isolated(n(1)));
  EXPECT_TRUE(cluster.interpreter().view().at(n(1)).ready);
  cluster.paused.clear();
  cluster.pass(ms(100));
  EXPECT_THAT(cluster.recorded<FaultEnded>(), SizeIs(1));
}

TEST(MachineFaults, slow_processors_and_wrong_clocks_outlast_a_restart) {
  const node::SetClock clock{1'100'000, scenario::Duration(-2'000'000)};
  ScriptedCluster cluster(three_nodes(
      {step(slow("slow")),
       step(scenario::FaultStep{scenario::MachineFault{node_target(1), clock}, "clock", {}, false}),
       step(kill(node_target(1), ms(10))), step(scenario::SleepStep{ms(100)}),
       step(scenario::HealStep{"clock"}), step(scenario::HealStep{}),
       step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  cluster.pass(ms(300));
  const node::SlowDown two{ms(2)};
  EXPECT_THAT(cluster.machine_changes(),
              ElementsAre(Pair(n(1), two), Pair(n(1), clock),  // the first process
                          Pair(n(1), two), Pair(n(1), clock),  // the second one
                          Pair(n(1), node::SetClock{}), Pair(n(1), node::SlowDown{})));
  EXPECT_FALSE(cluster.interpreter().view().is_isolated(n(1)));
}

TEST(MachineFaults, the_times_of_two_slow_faults_add_up) {
  const auto slow = [](const std::string& id, scenario::Duration cost) {
    return step(scenario::FaultStep{
        scenario::MachineFault{node_target(1), node::SlowDown{cost}}, id, {}, false});
  };
  ScriptedCluster cluster(
      three_nodes({slow("a", ms(2)), slow("b", ms(5)), step(scenario::HealStep{"b"}),
                   step(scenario::HealStep{"a"}), step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  cluster.pass(ms(50));
  EXPECT_THAT(cluster.machine_changes(),
              ElementsAre(Pair(n(1), node::SlowDown{ms(2)}), Pair(n(1), node::SlowDown{ms(7)}),
                          Pair(n(1), node::SlowDown{ms(2)}), Pair(n(1), node::SlowDown{})));
}

// n1 confirms the beginning at once, and the end 400 ms late.
TEST(MachineFaults, a_fault_ends_when_its_node_has_confirmed_it) {
  ScriptedCluster cluster(three_nodes(
      {step(slow("slow")), step(scenario::HealStep{"slow"}), step(scenario::SleepStep{ms(100)})}));
  cluster.boot();
  cluster.hard_of_hearing = {n(1)};
  cluster.pass(ms(400));
  EXPECT_THAT(cluster.recorded<FaultStarted>(), SizeIs(1));
  EXPECT_THAT(cluster.recorded<FaultEnded>(), IsEmpty());
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(2)) << "the heal waits";
  ASSERT_THAT(cluster.machine_changes(), SizeIs(2));
  cluster.deliver(cluster::NodeMessage{n(1), 1, node::MachineChanged{2}});
  EXPECT_THAT(cluster.recorded<FaultEnded>(), SizeIs(1));
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(3));
}

TEST(MachineFaults, the_duration_counts_from_the_confirmed_beginning) {
  ScriptedCluster cluster(
      three_nodes({step(slow("slow", ms(100))), step(scenario::SleepStep{ms(5000)})}));
  cluster.hard_of_hearing = {n(1)};
  cluster.boot();
  cluster.pass(ms(300));
  EXPECT_THAT(cluster.recorded<FaultStarted>(), IsEmpty());
  cluster.deliver(cluster::NodeMessage{n(1), 1, node::MachineChanged{1}});
  EXPECT_THAT(cluster.recorded<FaultStarted>(), SizeIs(1));
  cluster.hard_of_hearing = {};
  cluster.pass(ms(90));
  EXPECT_THAT(cluster.recorded<FaultEnded>(), IsEmpty());
  cluster.pass(ms(20));
  EXPECT_THAT(cluster.recorded<FaultEnded>(), SizeIs(1));
}

TEST(MachineFaults, a_node_that_never_confirms_fails_the_step) {
  ScriptedCluster cluster(three_nodes({step(slow("slow")), step(scenario::SleepStep{ms(100)})}));
  cluster.hard_of_hearing = {n(1)};
  cluster.boot();
  cluster.pass(ms(11'000));
  EXPECT_EQ(cluster.failure().about, Expectation::About::time);
  EXPECT_THAT(cluster.failure().observed, HasSubstr("not every node has confirmed it"));
}

TEST(MachineFaults, the_exit_of_a_node_counts_as_its_confirmation) {
  ScriptedCluster cluster(
      three_nodes({step(pause(node_target(1), "still")), step(slow("slow", ms(50))),
                   step(kill(node_target(1))), step(scenario::SleepStep{ms(1000)})}));
  cluster.boot();
  cluster.pass(ms(200));
  EXPECT_THAT(cluster.recorded<FaultStarted>(), SizeIs(3));
  EXPECT_THAT(cluster.recorded<FaultEnded>(), SizeIs(1)) << "the machine is fast again";
}

// The timer of the first pause must not end the second one.
TEST(MachineFaults, the_duration_of_a_healed_fault_is_forgotten) {
  ScriptedCluster cluster(three_nodes(
      {step(scenario::RepeatStep{2,
                                 {step(pause(node_target(1), "still", ms(100))),
                                  step(scenario::SleepStep{ms(60)}), step(scenario::HealStep{})}}),
       step(pause(node_target(1), "other")), step(scenario::SleepStep{ms(1000)})}));
  cluster.boot();
  cluster.pass(ms(115));
  EXPECT_THAT(cluster.paused, ElementsAre(n(1))) << "for 50 ms of the second pause";
  cluster.pass(ms(200));
  EXPECT_THAT(cluster.paused, ElementsAre(n(1)));
}

TEST(MachineFaults, end_with_the_run) {
  ScriptedCluster cluster(three_nodes({step(slow("slow")), step(scenario::SleepStep{ms(1000)})}));
  cluster.boot();
  cluster.pass(ms(50));
  cluster.stop(RunEnded::Reason::time_limit);
  EXPECT_THAT(cluster.machine_changes().back(), Pair(n(1), node::SlowDown{}));
  EXPECT_THAT(cluster.recorded<FaultEnded>(), IsEmpty()) << "no line follows run_ended";
}

}  // namespace
}  // namespace run
