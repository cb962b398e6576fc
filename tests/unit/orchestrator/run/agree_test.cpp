// SPDX-License-Identifier: Apache-2.0
// The steps `agree` and `start`.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/orchestrator/run/scripted_cluster.h"

namespace run {
namespace {

using testing::HasSubstr;
using testing::SizeIs;

scenario::AgreeStep agree(unsigned nodes, bool retry = true) {
  scenario::AgreeStep step;
  step.nodes = nodes;
  step.retry = retry;
  return step;
}

std::size_t count(const ScriptedCluster& cluster, Phase phase) {
  std::size_t number = 0;
  for (const evidence::Operation& event : cluster.history())
    number += event.phase == phase ? 1 : 0;
  return number;
}

TEST(Agree, ends_when_enough_nodes_applied_the_command) {
  ScriptedCluster cluster(three_nodes({step(agree(3)), step(scenario::SleepStep{ms(1000)})}));
  cluster.apply = {n(1), n(2)};
  cluster.boot();
  cluster.lead(2, 1);
  cluster.pass(ms(500));
  EXPECT_THAT(cluster.recorded<Expectation>(), SizeIs(0));
  cluster.apply_at(3, 1);
  cluster.pass(ms(5));
  EXPECT_TRUE(cluster.recorded<Expectation>().front().met);
}

TEST(Agree, asks_the_connected_nodes_in_turn_until_one_leads) {
  ScriptedCluster cluster(three_nodes({step(agree(3)), step(scenario::SleepStep{ms(1000)})}));
  cluster.boot();
  cluster.pass(ms(1000));
  EXPECT_GT(count(cluster, Phase::fail), 3u);
  EXPECT_LT(count(cluster, Phase::fail), 100u);
  cluster.lead(3, 1);
  cluster.pass(ms(100));
  EXPECT_TRUE(cluster.recorded<Expectation>().front().met);
  EXPECT_EQ(count(cluster, Phase::ok), 1u);
}

TEST(Agree, expects_several_commands_at_consecutive_indexes) {
  scenario::AgreeStep three = agree(3, false);
  three.times = 3;
  three.log_index = raft::Index{1};
  ScriptedCluster cluster(three_nodes({step(three), step(scenario::SleepStep{ms(1000)})}));
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass(ms(200));
  EXPECT_EQ(cluster.recorded<Expectation>().front().observed, "the last command is at index 3");
}

TEST(Agree, fails_at_an_unexpected_index) {
  scenario::AgreeStep at_two = agree(3);
  at_two.log_index = raft::Index{2};
  ScriptedCluster cluster(three_nodes({step(at_two, 9)}));
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass_until_over();
  EXPECT_EQ(cluster.failure().line, 9);
  EXPECT_EQ(cluster.failure().observed, "the command is at index 1");
}

TEST(Agree, without_retry_the_first_accepted_attempt_must_succeed) {
  ScriptedCluster cluster(three_nodes({step(agree(3, false))}));
  cluster.apply = {n(1)};
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass_until_over();
  EXPECT_EQ(cluster.failure().observed,
            "1 of 3 nodes applied it within 2s; highest applied index: 1 on n1, 0 on n2 n3");
  EXPECT_NEAR(static_cast<double>((cluster.now() - ms(1000)).count()), 2e6, 1e5);
}

TEST(Agree, with_retry_it_repeats_attempts_until_the_timeout) {
  ScriptedCluster cluster(three_nodes({step(agree(3))}));
  cluster.takes_commands = false;
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass_until_over();
  EXPECT_THAT(cluster.failure().observed, HasSubstr("no agreement within 10s"));
  EXPECT_THAT(cluster.failure().observed, HasSubstr("highest applied index: 0 on n1 n2 n3"));
  EXPECT_NEAR(static_cast<double>((cluster.now() - ms(1000)).count()), 10e6, 1e5);
  // Each attempt ends as `info`.
  EXPECT_EQ(count(cluster, Phase::info), 5u);
  EXPECT_EQ(count(cluster, Phase::ok), 0u);
}

TEST(Agree, ignores_an_isolated_leader) {
  ScriptedCluster cluster(three_nodes({step(isolate(target(scenario::Target::Kind::leader))),
                                       step(agree(2)), step(scenario::SleepStep{ms(1000)})}));
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass(ms(100));
  for (const evidence::Operation& event : cluster.history())
    EXPECT_NE(event.phase, Phase::ok);
  cluster.lead(2, 2);
  cluster.pass(ms(100));
  EXPECT_TRUE(cluster.recorded<Expectation>().front().met);
  EXPECT_EQ(cluster.history().back().node, n(2));
}

scenario::StartStep start(scenario::Target target, unsigned count = 1) {
  scenario::StartStep step;
  step.target = std::move(target);
  step.count = count;
  return step;
}

TEST(Start, submits_commands_without_waiting_for_their_commit) {
  scenario::StartStep three = start(target(scenario::Target::Kind::leader), 3);
  three.accepted = true;
  three.log_index = {{1}, {2}};
  ScriptedCluster cluster(three_nodes({step(three), step(scenario::SleepStep{ms(1000)})}));
  cluster.takes_commands = false;
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass(ms(50));
  EXPECT_TRUE(cluster.recorded<Expectation>().front().met);
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(2));
  EXPECT_EQ(count(cluster, Phase::invoke), 3u);
  // Each command comes from a separate client.
  for (const evidence::Operation& event : cluster.history())
    EXPECT_EQ(event.request, 1u);
}

TEST(Start, fails_if_a_node_refuses_unexpectedly) {
  scenario::StartStep at_follower = start(node_target(2));
  at_follower.accepted = true;
  ScriptedCluster cluster(three_nodes({step(scenario::SleepStep{ms(5)}), step(at_follower)}));
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass_until_over();
  EXPECT_EQ(cluster.failure().observed, "n2 refused it");
}

TEST(Start, fails_at_an_unexpected_index) {
  scenario::StartStep at_four = start(node_target(1));
  at_four.log_index = {{4}};
  ScriptedCluster cluster(three_nodes({step(scenario::SleepStep{ms(5)}), step(at_four)}));
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass_until_over();
  EXPECT_EQ(cluster.failure().observed, "n1 accepted it at index 1");
}

TEST(Start, submits_to_several_nodes) {
  ScriptedCluster cluster(three_nodes({step(scenario::SleepStep{ms(5)}),
                                       step(start(target(scenario::Target::Kind::all))),
                                       step(scenario::SleepStep{ms(1000)})}));
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass(ms(50));
  EXPECT_TRUE(cluster.recorded<Expectation>().front().met);
  EXPECT_EQ(count(cluster, Phase::ok), 1u);
  EXPECT_EQ(count(cluster, Phase::fail), 2u);
}

TEST(Start, asks_no_node_that_is_down) {
  ScriptedCluster cluster(
      three_nodes({step(kill(node_target(2))), step(start(target(scenario::Target::Kind::all))),
                   step(scenario::SleepStep{ms(1000)})}));
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass(ms(50));
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(3)) << "it does not wait for n2";
  EXPECT_EQ(count(cluster, Phase::invoke), 2u);
}

TEST(Start, does_not_take_the_silence_of_a_dead_node_for_a_refusal) {
  scenario::StartStep at_the_dead = start(node_target(2));
  at_the_dead.accepted = false;
  ScriptedCluster cluster(three_nodes({step(kill(node_target(2))), step(at_the_dead)}));
  cluster.boot();
  cluster.pass(ms(50));
  EXPECT_EQ(cluster.failure().about, Expectation::About::scenario);
  EXPECT_EQ(cluster.failure().observed, "n2 cannot answer: down or paused");
}

TEST(Start, submits_many_commands_in_parts) {
  ScriptedCluster cluster(
      three_nodes({step(scenario::SleepStep{ms(5)}), step(start(node_target(1), 1'000'000))}));
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass(ms(6));
  const std::size_t first = count(cluster, Phase::invoke);
  EXPECT_GE(first, 1000u);
  EXPECT_LE(first, 3000u);
  cluster.pass(ms(3));
  EXPECT_GT(count(cluster, Phase::invoke), first);
  EXPECT_LE(count(cluster, Phase::invoke), first + 4000u);
}

TEST(Start, treats_silence_as_not_accepted) {
  scenario::StartStep silent = start(node_target(1));
  silent.accepted = true;
  ScriptedCluster cluster(three_nodes({step(silent)}));
  cluster.silence(1);
  cluster.boot();
  cluster.pass_until_over();
  EXPECT_FALSE(cluster.failure().met);
}

}  // namespace
}  // namespace run
