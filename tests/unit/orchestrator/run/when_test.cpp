// SPDX-License-Identifier: Apache-2.0
// Steps with `when`, and the conditions that matter most there: entry and event.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/run/conditions/watched.h"
#include "tests/unit/orchestrator/run/scripted_cluster.h"

namespace run {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;
using Kind = scenario::Target::Kind;

scenario::Step when(scenario::Condition condition, scenario::Step step, std::string as = "") {
  step.when = wait_for(std::move(condition), ms(1000), std::move(as));
  return step;
}

scenario::Step rest() {
  return step(scenario::SleepStep{ms(100'000)});
}

TEST(When, a_step_begins_with_the_report_that_fulfils_its_condition) {
  ScriptedCluster cluster(three_nodes({when(leader(), step(kill(target(Kind::leader)))), rest()}));
  cluster.boot();
  cluster.pass(ms(333));
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(1));
  EXPECT_EQ(cluster.recorded<StepFired>()[0].text, "when a node leads: kill -9 leader");
  cluster.report(2, raft::Role::leader, 1, 2);
  cluster.pass(ms(1));
  EXPECT_EQ(cluster.when<NodeKilled>(), ms(335)) << "the report takes 1 ms";
  EXPECT_EQ(cluster.recorded<Expectation>().front().observed, "n2 leads term 1");
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(1)) << "the step waits for the exit";
}

TEST(When, the_step_can_use_the_leader_that_was_found) {
  ScriptedCluster cluster(
      three_nodes({when(leader(), step(isolate(remembered("found"))), "found"), rest()}));
  cluster.boot();
  cluster.lead(3, 1);
  cluster.pass(ms(10));
  EXPECT_TRUE(cluster.interpreter().view().is_isolated(n(3)));
}

TEST(When, a_step_that_never_begins_fails_the_run) {
  scenario::Step never = when(leader(), step(scenario::HealStep{}), "");
  never.line = 9;
  ScriptedCluster cluster(three_nodes({never, rest()}));
  cluster.boot();
  cluster.pass(ms(2000));
  EXPECT_EQ(cluster.failure().line, 9);
  EXPECT_EQ(cluster.failure().text, "a node leads within 1s");
  EXPECT_THAT(cluster.changes(), IsEmpty());
}

TEST(When, a_repeat_waits_once) {
  ScriptedCluster cluster(three_nodes(
      {when(leader(), step(scenario::RepeatStep{3, {step(scenario::SleepStep{ms(10)})}})),
       rest()}));
  cluster.boot();
  cluster.pass(ms(100));
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(1));
  cluster.lead(1, 1);
  cluster.pass(ms(100));
  EXPECT_THAT(cluster.recorded<StepFired>(), SizeIs(5));
}

scenario::EntryCondition entry(std::uint64_t index, std::optional<scenario::Target> in,
                               std::optional<bool> committed) {
  return {.log_index = {index}, .in = std::move(in), .committed = committed};
}

TEST(When, entry_is_in_a_log_and_not_committed) {
  ScriptedCluster cluster(
      three_nodes({when(entry(0, node_target(1), false), step(kill(node_target(1)))), rest()}));
  cluster.boot();
  cluster.apply_at(1, 4);
  cluster.pass(ms(50));
  EXPECT_THAT(cluster.recorded<NodeKilled>(), IsEmpty()) << "all its entries are committed";
  cluster.append_at(2, 5);
  cluster.pass(ms(50));
  EXPECT_THAT(cluster.recorded<NodeKilled>(), IsEmpty()) << "the entry is in another log";
  cluster.append_at(1, 5);
  cluster.pass(ms(2));
  EXPECT_THAT(cluster.recorded<NodeKilled>(), SizeIs(1));
  EXPECT_EQ(cluster.recorded<Expectation>().front().observed,
            "the log of n1 ends at 5, the commit index is 4");
}

TEST(When, entry_is_committed) {
  ScriptedCluster cluster(
      three_nodes({when(entry(3, {}, true), step(scenario::HealStep{})),
                   when(entry(5, node_target(2), {}), step(scenario::HealStep{})), rest()}));
  cluster.boot();
  cluster.append_at(1, 3);
  cluster.pass(ms(50));
  EXPECT_THAT(cluster.recorded<Expectation>(), IsEmpty());
  cluster.apply_at(3, 3);
  cluster.pass(ms(50));
  EXPECT_THAT(cluster.recorded<Expectation>(), SizeIs(1));
  cluster.append_at(2, 6);
  cluster.pass(ms(50));
  EXPECT_THAT(cluster.recorded<Expectation>(), SizeIs(2));
}

TEST(When, event_waits_for_the_next_one) {
  const scenario::EventCondition grants{.type = "vote_granted", .by = node_target(2)};
  ScriptedCluster cluster(
      three_nodes({step(scenario::SleepStep{ms(20)}), when(grants, step(scenario::HealStep{})),
                   when(grants, step(scenario::HealStep{})), rest()}));
  cluster.boot();
  cluster.log_event(2, "vote_granted");
  cluster.pass(ms(100));
  EXPECT_THAT(cluster.recorded<Expectation>(), IsEmpty()) << "it came before the step";
  cluster.log_event(1, "vote_granted");
  cluster.log_event(2, "vote_denied");
  cluster.pass(ms(100));
  EXPECT_THAT(cluster.recorded<Expectation>(), IsEmpty());
  cluster.log_event(2, "vote_granted");
  cluster.pass(ms(100));
  EXPECT_THAT(cluster.recorded<Expectation>(), SizeIs(1));
  cluster.log_event(2, "vote_granted");
  cluster.pass(ms(100));
  EXPECT_THAT(cluster.recorded<Expectation>(), SizeIs(2));
}

TEST(When, nodes_report_only_the_events_and_progress_that_conditions_need) {
  const scenario::EventCondition taken{.type = "snapshot_taken", .by = {}};
  EXPECT_FALSE(watched_by(three_nodes({when(leader(), rest())})));
  EXPECT_FALSE(watched_by(three_nodes({step(wait_for(entry(3, {}, true)))})));
  EXPECT_TRUE(watched_by(three_nodes({when(entry(3, {}, true), rest())}))->progress);
  const auto nested = watched_by(
      three_nodes({step(scenario::RepeatStep{2, {step(wait_for(taken)), step(wait_for(taken))}})}));
  ASSERT_TRUE(nested);
  EXPECT_FALSE(nested->progress);
  EXPECT_THAT(nested->events, ElementsAre("snapshot_taken"));
}

}  // namespace
}  // namespace run
