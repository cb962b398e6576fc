// SPDX-License-Identifier: Apache-2.0
// The end of a run: heal, restart, probe, read every key, converge.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/orchestrator/run/scripted_cluster.h"

namespace run {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

scenario::Scenario short_run() {
  scenario::Scenario scenario = three_nodes({step(scenario::SleepStep{ms(300)})});
  scenario.workload = scenario::WorkloadSpec{};
  scenario.workload->keys = 3;
  return scenario;
}

TEST(FinishTest, heals_all_faults_and_restarts_all_nodes) {
  scenario::Scenario scenario = short_run();
  scenario.steps = {step(isolate(node_target(3))), step(kill(node_target(2))),
                    step(scenario::SleepStep{ms(50)})};
  ScriptedCluster cluster(scenario);
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass(ms(60));
  EXPECT_TRUE(std::holds_alternative<proxy::HealAll>(cluster.changes().back()));
  EXPECT_EQ(cluster.interpreter().view().at(n(2)).incarnation, 2u);
  EXPECT_TRUE(cluster.recorded<Finishing>().front().converge);
  cluster.apply_at(2, 0);
  cluster.lead(1, 1);
  cluster.pass(ms(500));
  EXPECT_TRUE(cluster.over());
}

TEST(FinishTest, commits_a_probe_reads_every_key_and_compares_the_members) {
  ScriptedCluster cluster(short_run());
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass_until_over();
  EXPECT_EQ(cluster.ended(), RunEnded::Reason::completed);
  ASSERT_THAT(cluster.recorded<ProbeCommitted>(), SizeIs(1));
  ASSERT_THAT(cluster.recorded<Converged>(), SizeIs(1));
  const raft::Index probe = cluster.recorded<ProbeCommitted>()[0].log_index;
  const Converged converged = cluster.recorded<Converged>()[0];
  EXPECT_EQ(converged.log_index.value, probe.value + 3) << "three reads follow it";
  EXPECT_EQ(converged.digest, 100 + converged.log_index.value);

  std::vector<std::string> read;
  bool probed = false;
  for (const evidence::Operation& event : cluster.history()) {
    probed = probed || event.client == "probe";
    if (probed) {
      EXPECT_THAT(event.client, testing::AnyOf("probe", "final"));
    }
    if (event.client == "final" && event.phase == Phase::ok) {
      EXPECT_EQ(event.op, node::OpKind::get);
      read.push_back(event.key);
    }
  }
  EXPECT_THAT(read, testing::ElementsAre("k1", "k2", "k3"));
}

TEST(FinishTest, repeats_a_read_after_the_session_expired) {
  ScriptedCluster cluster(short_run());
  cluster.forgotten = {"probe", "final"};
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass_until_over();
  EXPECT_EQ(cluster.ended(), RunEnded::Reason::completed);
  EXPECT_TRUE(cluster.forgotten.empty());
  std::vector<std::string> written;
  std::vector<std::string> read;
  for (const evidence::Operation& event : cluster.history()) {
    if (event.client == "probe" && event.phase == Phase::invoke) {
      written.push_back(event.value);
    }
    if (event.client == "final" && event.phase == Phase::invoke) {
      read.push_back(event.key);
    }
  }
  EXPECT_THAT(written, testing::ElementsAre("probe.1", "probe.2"));
  EXPECT_THAT(read, testing::ElementsAre("k1", "k1", "k2", "k3"));
}

TEST(FinishTest, lets_clients_finish_their_open_operations) {
  ScriptedCluster cluster(short_run());
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass(ms(250));
  cluster.takes_commands = false;
  cluster.pass(ms(200));
  EXPECT_THAT(cluster.recorded<Finishing>(), SizeIs(1));
  EXPECT_FALSE(cluster.over());
  cluster.takes_commands = true;  // their retries go through
  cluster.pass_until_over();
  EXPECT_EQ(cluster.ended(), RunEnded::Reason::completed);
  const raft::Time finishing = ms(1000) + *cluster.when<Finishing>();
  for (const evidence::Operation& event : cluster.history()) {
    EXPECT_NE(event.phase, Phase::info) << event.client;
    if (event.phase == Phase::invoke && event.at > finishing) {
      EXPECT_NE(event.client[0], 'c') << event.client;
    }
  }
}

TEST(FinishTest, fails_if_the_probe_is_not_committed) {
  ScriptedCluster cluster(short_run());
  cluster.takes_commands = false;
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass_until_over();
  EXPECT_EQ(cluster.ended(), RunEnded::Reason::expectation_failed);
  EXPECT_EQ(cluster.recorded<NotConverged>().front().observed,
            "the probe was not committed; highest applied index: 0 on n1 n2 n3");
  EXPECT_EQ(cluster.failure().text, "all members have the same state within 10s");
  EXPECT_EQ(cluster.failure().about, Expectation::About::time);
  // The workload's clients give up after 5 s, the probe 10 s later.
  EXPECT_LE(cluster.now(), ms(1000 + 300 + 5'000 + 10'000 + 500));
  std::size_t open = 0;
  for (const evidence::Operation& event : cluster.history()) {
    if (event.phase == Phase::invoke) ++open;
    if (event.phase == Phase::info) --open;
  }
  EXPECT_EQ(open, 0u) << "every operation must end";
}

TEST(FinishTest, fails_if_a_member_stays_behind) {
  ScriptedCluster cluster(short_run());
  cluster.apply = {n(1), n(2)};
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass_until_over();
  EXPECT_THAT(cluster.recorded<NotConverged>().front().observed, HasSubstr("n3 applied 0"));
  EXPECT_THAT(cluster.recorded<Converged>(), IsEmpty());
}

// In the profile figure2, n2 could not commit what n1 left behind without a command of its own
// term.
TEST(FinishTest, commits_a_probe_for_each_new_leader) {
  ScriptedCluster cluster(short_run());
  cluster.apply = {n(1), n(2)};
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass(ms(400));
  EXPECT_THAT(cluster.recorded<ProbeCommitted>(), SizeIs(1));
  cluster.lead(2, 2);
  cluster.apply.clear();
  cluster.pass_until_over();
  EXPECT_THAT(cluster.recorded<ProbeCommitted>(), SizeIs(2));
  EXPECT_EQ(cluster.ended(), RunEnded::Reason::completed);
}

TEST(FinishTest, accuses_no_member_that_still_catches_up) {
  ScriptedCluster cluster(short_run());
  cluster.apply = {n(1), n(2)};
  cluster.boot();
  cluster.lead(1, 1);
  for (std::uint64_t index = 1; !cluster.over(); ++index) {
    cluster.apply_at(3, index / 100);
    cluster.pass(ms(100));
  }
  EXPECT_TRUE(cluster.recorded<NotConverged>().front().catching_up);
  EXPECT_EQ(cluster.failure().about, Expectation::About::scenario);
}

TEST(FinishTest, ignores_nodes_that_are_not_members) {
  scenario::Scenario scenario = short_run();
  scenario.cluster.voters = {n(2), n(3)};
  ScriptedCluster cluster(scenario);
  cluster.apply = {n(2), n(3)};
  cluster.boot();
  cluster.lead(2, 1);
  cluster.pass_until_over();
  EXPECT_EQ(cluster.ended(), RunEnded::Reason::completed);
}

TEST(FinishTest, includes_learners) {
  scenario::Scenario scenario = short_run();
  scenario.cluster.learners = {n(1)};
  ScriptedCluster cluster(scenario);
  cluster.apply = {n(2), n(3)};
  cluster.boot();
  cluster.lead(2, 1);
  cluster.pass_until_over();
  EXPECT_THAT(cluster.recorded<NotConverged>().front().observed, HasSubstr("n1 applied 0"));
}

TEST(FinishTest, waits_for_the_end_of_a_membership_change) {
  ScriptedCluster cluster(short_run());
  cluster.boot();
  cluster.configuration = {{n(1), n(2)}, {n(1), n(2), n(3)}, {}};
  cluster.configuration_index = {1};
  cluster.lead(1, 1);
  cluster.pass_until_over();
  EXPECT_EQ(cluster.recorded<NotConverged>().front().observed,
            "a membership change is in progress");
}

TEST(FinishTest, does_nothing_without_converge) {
  scenario::Scenario scenario = short_run();
  scenario.finish.converge = false;
  ScriptedCluster cluster(scenario);
  cluster.takes_commands = false;
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass(ms(301));
  EXPECT_EQ(cluster.ended(), RunEnded::Reason::completed);
  EXPECT_FALSE(cluster.recorded<Finishing>().front().converge);
  EXPECT_EQ(cluster.history().back().phase, Phase::info);
}

TEST(FinishTest, ends_open_operations_when_the_run_fails) {
  scenario::Scenario scenario = short_run();
  scenario.steps = {step(wait_for(scenario::AppliedCondition{{999'999}, 3, {}}, ms(200)))};
  ScriptedCluster cluster(scenario);
  cluster.takes_commands = false;
  cluster.boot();
  cluster.lead(1, 1);
  cluster.pass_until_over();
  EXPECT_EQ(cluster.ended(), RunEnded::Reason::expectation_failed);
  std::size_t invoked = 0;
  std::size_t ended = 0;
  for (const evidence::Operation& event : cluster.history())
    ++(event.phase == Phase::invoke ? invoked : ended);
  EXPECT_GT(invoked, 0u);
  EXPECT_EQ(invoked, ended);
}

}  // namespace
}  // namespace run
