// SPDX-License-Identifier: Apache-2.0
// Whole simulated runs of a correct cluster: squall must accuse it of nothing that a fault or the
// scenario caused.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/reader.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace commands {
namespace {

using testing::HasSubstr;

class FairVerdict : public testing::Test {
 protected:
  engine::FinishedRun run(const std::string& text, std::uint64_t seed = 1) {
    auto read = scenario::read_scenario("version: 1\nname: fair\n" + text, "fair.yaml");
    if (const auto* errors = std::get_if<scenario::Errors>(&read)) {
      throw std::runtime_error(errors->front().text());
    }
    auto& scenario = std::get<scenario::Scenario>(read);
    scenario.seed = seed;
    report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
    return engine::run_scenario(scenario, {true, false, folder_.path(), engine::Keep::never, ""},
                                silent);
  }

  cluster::TemporaryFolder folder_;
};

// 400 requests a second that are repeated after 50 ms, and nodes that handle 50 events a second:
// thousands of events wait when the nodes become fast again.
TEST_F(FairVerdict, the_backlog_of_a_slow_cluster_is_part_of_the_fault) {
  for (const std::uint64_t seed : {1u, 2u, 3u}) {
    const engine::FinishedRun slow = run(R"(cluster: {nodes: 3}
workload: {clients: 20, rate: 400, request_timeout: 50ms}
steps:
  - wait_for: {leader: stable}
  - {fault: slow, target: all, per_event: 20ms, duration: 3s}
  - sleep: 8s
finish: {timeout: 60s}
)",
                                         seed);
    EXPECT_EQ(slow.exit_code, engine::kPass) << seed << slow.error;
  }
}

// An election follows the probe. Figure 2 leaves the entries of the old term uncommitted until
// somebody proposes another.
TEST_F(FairVerdict, a_new_leader_of_figure_2_gets_a_probe) {
  const engine::FinishedRun figure2 = run(R"(cluster: {nodes: 3, profile: figure2}
workload: {clients: 20, rate: 0, mix: {put: 1}, request_timeout: 20ms, give_up_after: 100ms}
steps:
  - sleep: 500ms
  - {fault: partition, isolate: follower, direction: to}
  - {fault: delay, latency: 20ms}
  - sleep: 1s
finish: {timeout: 30s}
)",
                                          22);
  EXPECT_EQ(figure2.exit_code, engine::kPass) << figure2.error;
}

TEST_F(FairVerdict, nobody_is_to_blame_for_a_leader_that_cannot_exist) {
  const engine::FinishedRun vain = run(R"(cluster: {nodes: 3}
steps:
  - wait_for: {leader: stable}
  - {fault: kill, target: [n1, n2]}
  - {fault: kill, target: leader}
)");
  EXPECT_EQ(vain.exit_code, engine::kUnknown) << vain.error;
  EXPECT_THAT(vain.reason.line,
              HasSubstr("expectations: impossible step: no connected node leads"));
  const engine::FinishedRun in_vain_too = run(R"(cluster: {nodes: 3}
steps:
  - wait_for: {leader: stable}
  - {fault: kill, target: [n1, n2]}
  - agree: {nodes: 1, timeout: 3s}
)");
  EXPECT_EQ(in_vain_too.exit_code, engine::kUnknown) << in_vain_too.error;
}

// A snapshot in parts of one byte needs more time than the scenario gives.
TEST_F(FairVerdict, a_member_that_still_receives_a_snapshot_is_not_to_blame) {
  const engine::FinishedRun slow = run(
      R"(cluster: {nodes: 3, snapshot_threshold: 50, trailing_entries: 0, snapshot_chunk_bytes: 1}
workload: {clients: 4, rate: 200, value_size: 4000}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: kill, target: first+1}
  - sleep: 2s
finish: {timeout: 3s}
)");
  EXPECT_EQ(slow.exit_code, engine::kUnknown) << slow.error;
  for (const checks::CheckResult& check : slow.result.checks) {
    if (check.name != "convergence") continue;
    EXPECT_THAT(check.message, HasSubstr("still catching up"));
  }
}

// Each attempt of a read makes a follower ask its leader.
TEST_F(FairVerdict, impatient_clients_explain_the_messages_that_they_cause) {
  const engine::FinishedRun impatient = run(R"(cluster: {nodes: 3}
workload: {clients: 4, rate: 50, mix: {read: 9, put: 1}, request_timeout: 1ms}
steps:
  - wait_for: {leader: stable}
  - {fault: delay, latency: 30ms}
  - sleep: 2s
)");
  EXPECT_EQ(impatient.exit_code, engine::kPass) << impatient.reason.line;
}

TEST_F(FairVerdict, the_final_reads_of_many_keys_do_not_use_up_the_time_to_converge) {
  const engine::FinishedRun many = run(R"(cluster: {nodes: 3}
workload: {keys: 100000}
steps: [{sleep: 1s}]
finish: {timeout: 200ms}
)");
  EXPECT_EQ(many.exit_code, engine::kPass) << many.reason.line;
}

TEST_F(FairVerdict, nobody_is_to_blame_for_a_demand_that_the_scenario_makes_impossible) {
  const std::string patient = "cluster: {nodes: 3, election_timeout: {min: 20s, max: 30s}}\n";
  const std::string usual = "cluster: {nodes: 3}\n";
  for (const std::string& text :
       {patient + "steps: [{sleep: 1s}]\nfinish: {timeout: 10s}",
        patient + "steps: [{wait_for: {leader: stable, timeout: 5s}}]",
        usual + "steps: [{sleep: 1s}]\nfinish: {timeout: 1ms}",
        usual + "steps: [{fault: kill, target: n1}, {agree: {nodes: 3}}]",
        usual + "steps: [{fault: kill, target: n1}, {transfer: n1}]",
        usual + "steps: [{fault: kill, target: n1}, {remove: n2}]",
        usual + "steps: [{demote: n1}, {transfer: n1}]",
        usual + "steps: [{fault: kill, target: n1}, {put: {key: x, at: n1}}]",
        usual + "steps: [{fault: loss, percent: 100}, {agree: {nodes: 3}}]",
        usual + "steps: [{parallel: [{elect: n1}, {elect: n3}]}]"}) {
    const engine::FinishedRun vain = run(text);
    EXPECT_EQ(vain.exit_code, engine::kUnknown) << text;
    EXPECT_THAT(vain.reason.line, HasSubstr("impossible step")) << text;
  }
}

TEST_F(FairVerdict, a_probe_may_wait_behind_a_backlog) {
  const engine::FinishedRun narrow =
      run(R"(cluster: {nodes: 3, max_append_entries: 1, max_in_flight: 1}
steps: [{wait_for: {leader: stable}}, {start: {target: leader, count: 3000}}]
finish: {timeout: 700ms}
)");
  EXPECT_EQ(narrow.exit_code, engine::kUnknown) << narrow.reason.line;
}

TEST_F(FairVerdict, one_node_or_one_voter_can_pass) {
  EXPECT_EQ(run("cluster: {nodes: 1}\nworkload: {}\nsteps: [{sleep: 1s}]").exit_code,
            engine::kPass);
  EXPECT_EQ(run("cluster: {nodes: 3, voters: [n1]}\nsteps: [{sleep: 1s}]").exit_code,
            engine::kPass);
}

// One entry per round trip of 10 ms: the last command waits for five seconds.
TEST_F(FairVerdict, a_leader_that_works_off_a_backlog_is_alive) {
  const engine::FinishedRun narrow =
      run(R"(cluster: {nodes: 3, max_append_entries: 1, max_in_flight: 1}
steps:
  - wait_for: {leader: stable}
  - {fault: delay, latency: 5ms}
  - start: {target: leader, count: 500}
  - sleep: 6s
)");
  EXPECT_EQ(narrow.exit_code, engine::kPass) << narrow.reason.line;
}

TEST_F(FairVerdict, nobody_owes_an_answer_to_a_clerk_that_asks_only_a_follower) {
  const engine::FinishedRun stubborn = run(R"(cluster: {nodes: 3}
steps: [{wait_for: {leader: stable}}, {put: {key: x, at: follower, may_fail: true}}]
)");
  EXPECT_EQ(stubborn.exit_code, engine::kPass) << stubborn.reason.line;
}

// The follower gets only heartbeats. It rejects them while the leader believes that it has more.
TEST_F(FairVerdict, rejections_explain_entries_that_are_sent_again) {
  const engine::FinishedRun lossy = run(R"(cluster: {nodes: 3}
steps:
  - wait_for: {leader: stable}
  - {fault: loss, percent: 100, dst: follower, kind: request, entries: some}
  - start: {target: leader, count: 100}
  - sleep: 20s
)");
  EXPECT_EQ(lossy.exit_code, engine::kPass) << lossy.reason.line;
}

TEST_F(FairVerdict, a_read_from_any_node_finds_the_last_member) {
  const engine::FinishedRun alone = run(R"(cluster: {nodes: 3}
workload: {clients: 8, reads_from: any}
steps: [{elect: n2}, {remove: {nodes: [n1, n3]}}, {sleep: 30s}]
)");
  EXPECT_EQ(alone.exit_code, engine::kPass) << alone.reason.line;
}

TEST_F(FairVerdict, a_patient_client_may_wait_for_a_lost_answer) {
  const engine::FinishedRun lost = run(R"(cluster: {nodes: 3}
workload: {through_proxy: true, request_timeout: 4s}
steps: [{fault: loss, percent: 5}, {sleep: 10s}]
)");
  EXPECT_EQ(lost.exit_code, engine::kPass) << lost.reason.line;
}

}  // namespace
}  // namespace commands
