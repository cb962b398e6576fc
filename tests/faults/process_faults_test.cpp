// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/faults/simulation.h"

namespace faults {
namespace {

using namespace std::chrono_literals;

Simulation after_a_commit(const std::string& steps) {
  return Simulation("steps:\n  - agree: {nodes: 3}\n  - transfer: n1\n  - agree: {nodes: 3}\n" +
                    steps);
}

// The ends and restarts of processes before the finish: "n1 terminated, n1 ready, ".
std::string lives(const Simulation& run) {
  std::string text;
  for (const evidence::FaultEvent& event : run.faults) {
    if (event.name == "finishing") break;
    if (const auto* end = std::get_if<evidence::NodeKilled>(&event.detail)) {
      text += fmt::format("n{} {}, ", end->node.value, squall::json_value(end->how));
    }
    const auto* ready = std::get_if<evidence::NodeReady>(&event.detail);
    if (ready && ready->incarnation > 1) text += fmt::format("n{} ready, ", ready->node.value);
  }
  return text;
}

template <class Event>
const Event* first_of(const Simulation& run, unsigned node, unsigned incarnation) {
  for (const evidence::NodeEvent& event : run.nodes) {
    const auto* found = std::get_if<Event>(&event.detail);
    if (found && event.node.value == node && event.incarnation == incarnation) return found;
  }
  return nullptr;
}

TEST(ProcessFaults, a_terminated_node_stops_in_order_even_if_it_is_paused) {
  const Simulation run = after_a_commit(R"(
  - {fault: pause, target: n1}
  - {fault: terminate, target: n1}
  - {fault: kill, target: n2}
)");
  EXPECT_EQ(run.problems(), "");
  EXPECT_TRUE(first_of<evidence::Stopped>(run, 1, 1));
  EXPECT_FALSE(first_of<evidence::Stopped>(run, 2, 1));
}

TEST(ProcessFaults, a_rolling_restart_waits_for_each_node_and_skips_dead_ones) {
  const Simulation run = after_a_commit(R"(
  - {fault: kill, target: n2}
  - {fault: rolling_restart, restart_after: 15s}
)");
  EXPECT_EQ(run.problems(), "");
  EXPECT_EQ(lives(run), "n2 killed, n1 terminated, n1 ready, n3 terminated, n3 ready, ");
}

TEST(ProcessFaults, restart_all_and_blackout_end_all_nodes_together) {
  const Simulation run = after_a_commit("  - fault: restart_all\n  - fault: blackout\n");
  EXPECT_EQ(run.problems(), "");
  EXPECT_THAT(lives(run),
              testing::MatchesRegex("(n. terminated, ){3}(n. ready, ){3}(n. killed, ){3}"));
}

TEST(ProcessFaults, that_meet_no_process_give_unknown) {
  for (const std::string fault : {"terminate, target: n1", "blackout", "rolling_restart"}) {
    const std::string steps = "  - fault: blackout\n  - {fault: " + fault;
    EXPECT_EQ(after_a_commit(steps + "}\n").result.verdict, checks::Verdict::unknown) << fault;
    EXPECT_EQ(after_a_commit(steps + ", may_not_match: true}\n").problems(), "") << fault;
  }
}

TEST(ProcessFaults, restart_all_starts_dead_nodes_too) {
  EXPECT_THAT(lives(after_a_commit("  - fault: blackout\n  - fault: restart_all\n")),
              testing::MatchesRegex("(n. killed, ){3}(n. ready, ){3}"));
}

TEST(LinkFaults, that_let_every_message_pass_give_unknown) {
  const std::string limit = "  - {fault: limit_data, bytes: 1000000}\n  - sleep: 1s\n";
  EXPECT_THAT(after_a_commit(limit).problems(), testing::HasSubstr("affected 0 of"));
  const std::string cut = "  - {fault: partition, isolate: n3}\n";
  EXPECT_EQ(after_a_commit(cut + cut + "  - sleep: 1s\n").problems(), "");
}

TEST(Wipe, empties_the_disk_once_also_of_a_node_that_is_down) {
  const Simulation run = after_a_commit(R"(
  - {fault: kill, target: n3}
  - {fault: wipe, target: n3, restart_after: 10ms}
  - transfer: n2
  - agree: {nodes: 3}
  - {fault: terminate, target: n3}
)");
  ASSERT_EQ(run.problems(), "");
  EXPECT_EQ(first_of<evidence::Recovered>(run, 3, 2)->last.index.value, 0U);
  EXPECT_GT(first_of<evidence::Recovered>(run, 3, 3)->last.index.value, 0U);
}

TEST(Wipe, of_a_member_loses_a_commit_and_accuses_nobody) {
  const Simulation run = after_a_commit(R"(
  - {fault: kill, target: n3}
  - agree: {nodes: 2}
  - {fault: kill, target: n1}
  - {fault: wipe, target: n2}
  - restart: [n2, n3]
  - agree: {nodes: 2}
)");
  EXPECT_EQ(run.result.verdict, checks::Verdict::unknown) << run.problems();
  EXPECT_THAT(run.problems(),
              testing::HasSubstr("unknown leader_completeness: The scenario wiped n2"));
}

TEST(Wipe, of_a_removed_node_excuses_nothing) {
  const Simulation run = after_a_commit(R"(
  - remove: n3
  - {fault: wipe, target: n3}
  - expect: {leader: none}
)");
  EXPECT_EQ(run.result.verdict, checks::Verdict::fail) << run.problems();
}

TEST(Wipe, explains_that_the_whole_log_is_sent_again) {
  const Simulation run(R"(
cluster: {nodes: 3, max_append_bytes: 1}
steps:
  - elect: n1
  - submit: 600
  - repeat:
      times: 20
      steps:
        - remove: n3
        - wait_for: {converged: true}
        - {fault: wipe, target: n3, restart_after: 0ms}
        - add: {nodes: n3, as: learner}
        - wait_for: {converged: true}
)");
  EXPECT_EQ(run.problems(), "");
}

Simulation wipe_a_former_sole_voter(const std::string& then) {
  return Simulation(R"(
cluster: {nodes: 3, max_append_entries: 1, max_in_flight_bytes: 1}
steps:
  - elect: n3
  - remove: [n1, n2]
  - submit: 30
  - add: [n1, n2]
  - remove: n3
  - wait_for: {converged: true}
  - {fault: wipe, target: n3, restart_after: 0ms}
  - {fault: delay, dst: n3, latency: 10ms}
  - add: {nodes: n3, as: learner}
)" + then);
}

TEST(Wipe, that_revives_an_old_configuration_accuses_nobody) {
  const Simulation run = wipe_a_former_sole_voter(R"(
  - wait_for: {last_index: {of: n3, at_least: 10}}
  - {fault: partition, isolate: n3}
  - wait_for: {role: leader, of: n3}
)");
  EXPECT_EQ(run.result.verdict, checks::Verdict::unknown) << run.problems();
  EXPECT_THAT(run.problems(),
              testing::HasSubstr("unknown leader_completeness: The scenario wiped n3"));
}

TEST(Wipe, of_a_node_that_has_caught_up_excuses_nothing) {
  const Simulation run = wipe_a_former_sole_voter(R"(
  - wait_for: {converged: true}
  - promote: n3
  - transfer: n3
  - expect: {leader: none}
)");
  EXPECT_EQ(run.result.verdict, checks::Verdict::fail) << run.problems();
}

raft::Time time_of(const Simulation& run, std::string_view name) {
  const auto found = std::ranges::find(run.faults, name, &evidence::FaultEvent::name);
  return found == run.faults.end() ? raft::Time::max() : found->at;
}

TEST(CpuShare, lets_a_node_work_only_in_its_part_of_each_period) {
  const Simulation run = after_a_commit(R"(
  - {fault: slow, target: n2, cpu_percent: 30, duration: 950ms}
  - sleep: 1500ms
workload: {rate: 200}
)");
  EXPECT_EQ(run.problems(), "");
  const raft::Time began = time_of(run, "fault_started");
  int in_its_part = 0;
  int afterwards = 0;
  for (const evidence::NodeEvent& event : run.nodes) {
    if (event.node.value != 2 || event.at < began) continue;
    const bool may_run = (event.at - began + 1ms) % 100ms <= 31ms;
    if (event.at >= began + 950ms) {
      afterwards += may_run ? 0 : 1;
    } else {
      ASSERT_TRUE(may_run) << event.name << " at " << (event.at - began).count();
      ++in_its_part;
    }
  }
  EXPECT_GT(in_its_part, 50);
  EXPECT_GT(afterwards, 20);
}

TEST(MessageTrigger, fires_at_the_chosen_message_even_if_that_is_lost) {
  const Simulation run = after_a_commit(R"(
  - sleep: 10ms
  - {fault: loss, percent: 100, src: n1, dst: n3}
  - {when: {message: {src: n1, dst: n3, messages: [heartbeat], after: 1}}, fault: kill, target: n1}
)");
  EXPECT_EQ(run.problems(), "");
  std::vector<raft::Time> lost;
  for (const evidence::NetworkEvent& event : run.network) {
    const auto* message = std::get_if<evidence::MessageEvent>(&event.detail);
    if (message && message->reason == "loss") lost.push_back(event.at);
  }
  ASSERT_EQ(lost.size(), 2U);
  EXPECT_LT(time_of(run, "node_killed") - lost[1], 100us);
}

TEST(MessageTrigger, ignores_earlier_messages) {
  EXPECT_THAT(after_a_commit("  - wait_for: {message: {messages: [request_vote]}}\n").problems(),
              testing::HasSubstr("fail expectations: Expected: a node sends request_vote"));
}

}  // namespace
}  // namespace faults
