// SPDX-License-Identifier: Apache-2.0
// The check liveness. A group of tests is about the nodes that owe a leader
// (checks/liveness/obliged_quorum.h): each lets a part of the cluster elect nobody for 4 s.
#include <gmock/gmock.h>

#include "tests/unit/orchestrator/checks/live_cluster.h"

namespace checks {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;
using Phase = evidence::Operation::Phase;

class LivenessTest : public testing::Test {
 protected:
  static void expect(Verdict verdict, LiveCluster& cluster,
                     const testing::Matcher<std::string>& message = IsEmpty()) {
    const CheckResult result = cluster.judge();
    EXPECT_EQ(result.verdict, verdict) << name_of(result.verdict) << ": " << result.message;
    EXPECT_THAT(result.message, message);
  }
  static void expect_stuck_if(bool stuck, LiveCluster& cluster,
                              const std::string& message = "there was no leader") {
    const CheckResult result = cluster.judge();
    EXPECT_EQ(result.verdict == Verdict::fail, stuck) << result.message;
    EXPECT_THAT(result.message, HasSubstr(stuck ? message : ""));
  }
};

#define EXPECT_LIVE(cluster) expect(Verdict::pass, (cluster))
#define EXPECT_STUCK(cluster, message) expect(Verdict::fail, (cluster), HasSubstr(message))
#define EXPECT_FREE(cluster) expect(Verdict::not_applicable, (cluster))

// ---- Leaders, commits, answers

TEST_F(LivenessTest, passes_if_a_leader_commits) {
  LiveCluster c("liveness", 3);
  c.pass(200).ask(1).lead(1).append(1, 1).pass(5).commit(1, 1).log(1, evidence::Persisted{});
  const CheckResult result = c.pass(4000).judge();
  EXPECT_EQ(result.verdict, Verdict::pass) << result.message;
  EXPECT_EQ(result.saw, "4.2 s with a connected quorum, 1 election timed, the slowest after 0.2 s");
}

TEST_F(LivenessTest, fails_if_a_leader_waits_for_its_disk_for_ever) {
  LiveCluster c("liveness", 3);
  c.pass(200).ask(1).lead(1).append(1, 1).pass(5).commit(1, 1).pass(4000);
  EXPECT_THAT(c.judge().message,
              testing::HasSubstr("n1 went on leading but did not apply entry 1"));
}

TEST_F(LivenessTest, names_those_who_asked_and_those_who_denied) {
  LiveCluster c("liveness", 3);
  c.pass(200).ask(1).lead(1).pass(1000).kill(1);
  for (int i = 0; i < 20; ++i)
    c.pass(200).ask(2).deny(3, 2, "log_behind").ask(3);
  EXPECT_STUCK(c,
               "there was no leader, although n2 n3 were connected and a quorum. n2 asked for "
               "votes 17 times: n3 denied (its own log is more up-to-date). n3 asked for votes 17 "
               "times: n2 did not answer.");
}

TEST_F(LivenessTest, allows_ten_election_timeouts_without_a_leader) {
  LiveCluster c("liveness", 3);
  c.elect_nobody({1, 2, 3}, 3400).lead(1).pass(4000);
  EXPECT_LIVE(c);
}

TEST_F(LivenessTest, fails_if_the_leader_commits_nothing) {
  LiveCluster c("liveness", 3);
  c.pass(200).ask(1).lead(1).append(1, 7).pass(4000);
  EXPECT_STUCK(c, "For 4.0 s, the leader n1 had entry 7 in its log and did not commit it");
}

TEST_F(LivenessTest, expects_no_commit_while_the_quorum_copies_old_entries) {
  LiveCluster c("liveness", 3);
  c.kill(3).pass(200).ask(1).lead(1).append(1, 900'000);
  for (unsigned i = 1; i <= 80; ++i) {
    const evidence::AppendEntries request{{1}, {i}, {1}, 1, {800'000}};
    c.pass(50).log(2, evidence::EntriesAppended{{{{i + 1}, {1}, i}}},
                   evidence::MessageCause{{1}, 1, i, request});
  }
  EXPECT_LIVE(c);
}

TEST_F(LivenessTest, expects_no_commit_while_the_quorum_gets_a_snapshot) {
  LiveCluster c("liveness", 3);
  c.kill(3).pass(200).ask(1).lead(1).append(1, 900'000);
  c.log(1, evidence::ProgressChanged{{2}, "probe", "snapshot", {0}, {1}}).pass(5000);
  EXPECT_LIVE(c);
}

TEST_F(LivenessTest, fails_if_a_leader_steps_down_although_a_quorum_answers) {
  for (const std::string excuse : {"", "processes", "loss", "cut", "slow write"}) {
    SCOPED_TRACE(excuse);
    LiveCluster c("liveness", 3, default_profile(), 0,
                  excuse == "processes" ? excuse : "simulated");
    c.kill(3).pass(200).ask(1).lead(1).pass(500);
    if (excuse == "loss") c.disturb("l", proxy::Loss{2});
    if (excuse == "cut") c.split("s", {1}, {2}).pass(290).heal("s");
    if (excuse == "slow write") c.append(2, 1);
    c.pass(100).follow(1, "quorum_silent");
    expect_stuck_if(excuse.empty(), c, "n1 stepped down in term 1, although n1 n2 were a quorum");
  }
}

TEST_F(LivenessTest, fails_if_throughput_does_not_come_back) {
  struct Case {
    unsigned before_ms, after_ms, at_last_ms;
    bool fails;
    Nodes old_voters{};  // if the members change after the fault
  };
  for (const Case& one :
       {Case{1, 50, 50, true}, Case{1, 50, 1, false}, Case{50, 50, 50, false},
        Case{1, 10, 10, false}, Case{1, 50, 50, true, {1, 2}}, Case{1, 50, 50, false, {1}}}) {
    LiveCluster c("liveness", 3, default_profile(), 0, "simulated");
    unsigned request = 0;
    const auto write = [&](unsigned times, unsigned latency) {
      for (unsigned i = 0; i < times; ++i) {
        c.operation(Phase::invoke, ++request, node::OpKind::put).pass(latency);
        c.operation(Phase::ok, request, node::OpKind::put).pass(100 - latency);
      }
    };
    c.pass(200).ask(1).lead(1);
    write(10, one.before_ms);
    c.split("s", {1, 2}, {3}).pass(100).heal("s");
    if (!one.old_voters.empty()) c.use(1, 1, voters({1, 2, 3}, one.old_voters));
    write(60, one.after_ms);
    write(10, one.at_last_ms);
    expect_stuck_if(one.fails, c.fault(evidence::Finishing{}), "Earlier, a write took 1.0 ms");
  }
}

TEST_F(LivenessTest, fails_if_a_client_gets_no_answer) {
  LiveCluster c("liveness", 3);
  c.pass(200).ask(1).lead(1);
  c.operation(Phase::invoke, 1).operation(Phase::fail, 1);
  c.operation(Phase::invoke, 2).pass(4000).operation(Phase::info, 2);
  EXPECT_STUCK(c, "For 4.0 s, c1/2 got no answer, although all nodes were connected");
}

TEST_F(LivenessTest, expects_no_answer_to_a_request_that_a_fault_swallowed_long_ago) {
  LiveCluster c("liveness", 3);
  c.pass(200).ask(1).lead(1).disturb("l", proxy::Loss{50});
  c.operation(Phase::invoke, 1).pass(100).heal("l");
  c.pass(6000).operation(Phase::info, 1);
  EXPECT_LIVE(c);
}

TEST_F(LivenessTest, expects_no_answer_while_a_node_is_down) {
  LiveCluster c("liveness", 3);
  c.pass(200).ask(1).lead(1).kill(3);
  c.operation(Phase::invoke, 1).pass(4000).operation(Phase::info, 1);
  EXPECT_LIVE(c);
}

TEST_F(LivenessTest, expects_no_answer_to_a_request_sent_before_a_fault) {
  LiveCluster c("liveness", 3);
  c.pass(200).ask(1).lead(1);
  c.operation(Phase::invoke, 1).pass(1000).disturb("l", proxy::Loss{50}).heal("l");
  c.pass(3400).operation(Phase::info, 1).pass(1000);
  EXPECT_LIVE(c);
}

// ---- Timers

TEST_F(LivenessTest, fails_if_a_candidate_asks_only_once) {
  LiveCluster c("liveness", 3);
  c.pass(200).ask(1).lead(1).split("p", {3}, {1, 2}).pass(300).ask(3).pass(1000).heal("p");
  EXPECT_STUCK(c, "n3 could hear no leader for 1.0 s, but started no election in this time");
}

TEST_F(LivenessTest, fails_if_the_leader_of_an_old_term_keeps_a_follower_quiet) {
  LiveCluster c("liveness", 3, figure2());
  c.pass(200).ask(1).lead(1).cut("deaf", {{2, 1}, {3, 1}}).pass(300).ask(2).lead(2);
  c.deny(3, 1, "old_term").kill(2).pass(1000).heal("deaf");
  EXPECT_STUCK(c, "n3 could hear no leader for 1.0 s, but started no election in this time");
}

TEST_F(LivenessTest, fails_if_a_follower_never_notices_the_loss_of_its_leader) {
  LiveCluster c("liveness", 3);
  c.pass(200).ask(1).lead(1).kill(1);
  for (int i = 0; i < 5; ++i)
    c.pass(200).ask(2).deny(3, 2, "log_behind");
  EXPECT_STUCK(c, "n3 could hear no leader for 1.0 s");
}

TEST_F(LivenessTest, expects_no_election_of_a_learner) {
  LiveCluster c("liveness", 4, default_profile(), 3);
  c.pass(200).ask(1).lead(1).split("p", {4}, {1, 2, 3}).pass(4000);
  EXPECT_LIVE(c);
}

TEST_F(LivenessTest, fails_if_a_leader_without_a_quorum_stays_leader) {
  LiveCluster c("liveness", 3);
  c.pass(200).ask(1).lead(1).split("p", {1}, {2, 3}).pass(200).ask(2).lead(2).pass(1000);
  EXPECT_STUCK(c, "n1 led term 1 for 1.2 s in which no quorum could answer it");
}

TEST_F(LivenessTest, lets_a_leader_stay_without_check_quorum) {
  LiveCluster c("liveness", 3, figure2());
  c.pass(200).ask(1).lead(1).split("p", {1}, {2, 3}).pass(200).ask(2).lead(2).pass(4000);
  EXPECT_LIVE(c);
}

// ---- Who owes a leader

TEST_F(LivenessTest, four_of_five_owe_a_leader) {
  LiveCluster c("liveness", 5);
  c.split("p", {5}, {1, 2, 3, 4}).elect_nobody({1, 2, 3, 4, 5}, 4000);
  EXPECT_STUCK(c, "although n1 n2 n3 n4 were connected and a quorum");
}

TEST_F(LivenessTest, two_of_five_owe_nothing) {
  LiveCluster c("liveness", 5);
  c.split("p", {1, 2}, {3, 4, 5}).kill(3).elect_nobody({1, 2, 4, 5}, 600);
  EXPECT_FREE(c);
}

// n5 can send, but hears nothing.
TEST_F(LivenessTest, a_deaf_server_excuses_nobody_who_can_ignore_it) {
  for (const bool can_ignore : {true, false}) {
    LiveCluster c("liveness", 5, can_ignore ? default_profile() : figure2());
    c.cut("p", {{1, 5}, {2, 5}, {3, 5}, {4, 5}}).elect_nobody({1, 2, 3, 4, 5}, 4000);
    expect_stuck_if(can_ignore, c);
  }
}

TEST_F(LivenessTest, a_deaf_leader_excuses_the_others_only_without_check_quorum) {
  for (const bool check_quorum : {true, false}) {
    evidence::Protocol features = default_profile();
    features.check_quorum = check_quorum;
    LiveCluster c("liveness", 5, features);
    c.pass(200).ask(5).lead(5).pass(500).cut("p", {{1, 5}, {2, 5}, {3, 5}, {4, 5}});
    if (check_quorum) c.pass(300).follow(5);
    c.elect_nobody(check_quorum ? Nodes{1, 2, 3, 4, 5} : Nodes{1, 2, 3, 4}, 4400);
    expect_stuck_if(check_quorum, c);
  }
}

TEST_F(LivenessTest, a_removed_server_excuses_nobody_who_can_ignore_it) {
  for (const bool can_ignore : {true, false}) {
    LiveCluster c("liveness", 4, can_ignore ? default_profile() : figure2());
    c.pass(200).ask(1).lead(1);
    for (const unsigned node : {1u, 2u, 3u})  // n4 does not hear of it
      c.use(node, 2, voters({1, 2, 3})).commit(node, 2);
    c.follow(1).elect_nobody({1, 2, 3, 4}, 4000);
    expect_stuck_if(can_ignore, c);
  }
}

TEST_F(LivenessTest, a_server_that_knows_of_its_removal_disturbs_nobody) {
  LiveCluster c("liveness", 4, figure2());
  c.pass(200).ask(1).lead(1);
  for (const unsigned node : {1u, 2u, 3u, 4u})
    c.use(node, 2, voters({1, 2, 3})).commit(node, 2);
  c.follow(1).elect_nobody({1, 2, 3}, 4000);
  EXPECT_STUCK(c, "although n1 n2 n3 were connected and a quorum");
}

TEST_F(LivenessTest, a_pending_joint_configuration_needs_both_majorities) {
  for (const bool both : {true, false}) {
    LiveCluster c("liveness", 6, default_profile(), 3);
    c.pass(200).ask(1).lead(1);
    for (const unsigned node : {1u, 2u, 3u, 4u, 5u, 6u})
      c.use(node, 2, voters({1, 4, 5, 6}, {1, 2, 3})).commit(node, 2);
    c.kill(6);
    if (!both) c.kill(5);
    c.follow(1).elect_nobody(both ? Nodes{1, 2, 3, 4, 5} : Nodes{1, 2, 3, 4}, 4000);
    expect_stuck_if(both, c);
  }
}

// Nodes that have appended C_old,new can't win an election, because most new voters are down.
TEST_F(LivenessTest, a_configuration_that_one_node_has_appended_excuses_only_this_node) {
  for (const unsigned have_appended : {1u, 3u}) {
    LiveCluster c("liveness", 5);
    c.pass(200).ask(1).lead(1);
    for (unsigned node = 1; node <= have_appended; ++node)
      c.use(node, 2, voters({1, 6, 7, 8}, {1, 2, 3, 4, 5}));
    c.follow(1).elect_nobody({1, 2, 3, 4, 5}, 4000);
    expect_stuck_if(have_appended == 1, c, "although n2 n3 n4 n5 were connected and a quorum");
  }
}

TEST_F(LivenessTest, new_voters_count_once_they_have_appended_their_change) {
  for (const unsigned have_appended : {3u, 5u}) {
    LiveCluster c("liveness", 5, default_profile(), 3);
    c.pass(200).ask(1).lead(1);
    for (unsigned node = 1; node <= have_appended; ++node)
      c.use(node, 2, voters({1, 2, 3, 4, 5}, {1, 2, 3}));
    c.kill(1).elect_nobody({2, 3, 4, 5}, 4000);
    expect_stuck_if(have_appended == 5, c, "although n2 n3 n4 n5 were connected and a quorum");
  }
}

TEST_F(LivenessTest, an_old_configuration_on_one_node_excuses_nobody) {
  LiveCluster c("liveness", 5);
  c.pass(200).ask(1).lead(1);
  for (const unsigned node : {1u, 2u})  // n3 still counts n4 and n5
    c.use(node, 2, voters({1, 2, 3})).commit(node, 2);
  c.kill(4).kill(5).follow(1).elect_nobody({1, 2, 3}, 4000);
  EXPECT_STUCK(c, "although n1 n2 n3 were connected and a quorum");
}

TEST_F(LivenessTest, a_bridge_between_two_majorities_owes_a_leader) {
  LiveCluster c("liveness", 5);
  c.split("p", {1, 2}, {4, 5}).elect_nobody({1, 2, 3, 4, 5}, 4000);
  EXPECT_STUCK(c, "were connected and a quorum");
}

TEST_F(LivenessTest, a_node_that_connects_all_others_owes_nothing) {
  LiveCluster c("liveness", 5);
  c.cut("p", {{2, 3}, {3, 2}, {2, 4}, {4, 2}, {2, 5}, {5, 2}});
  c.cut("q", {{3, 4}, {4, 3}, {3, 5}, {5, 3}, {4, 5}, {5, 4}});
  c.elect_nobody({1, 2, 3, 4, 5}, 600);
  EXPECT_FREE(c);
}

TEST_F(LivenessTest, short_delays_and_rare_losses_excuse_nobody) {
  for (const bool harmless : {true, false}) {
    LiveCluster c("liveness", 3);
    c.disturb("d", proxy::Delay{std::chrono::milliseconds(harmless ? 20 : 60), {}});
    c.disturb("l", proxy::Loss{harmless ? 5.0 : 30.0}).elect_nobody({1, 2, 3}, 4000);
    expect_stuck_if(harmless, c);
  }
}

TEST_F(LivenessTest, a_slow_node_excuses_only_itself) {
  LiveCluster c("liveness", 3);
  c.on_machine("s", "slow", 3).elect_nobody({1, 2, 3}, 4000);
  EXPECT_STUCK(c, "although n1 n2 were connected and a quorum");
}

TEST_F(LivenessTest, expects_nothing_shortly_after_a_fault) {
  LiveCluster c("liveness", 3);
  c.split("p", {1}, {2, 3}).kill(3).elect_nobody({1, 2}, 600).heal("p");
  c.elect_nobody({1, 2}, 3400);
  EXPECT_LIVE(c);
}

// ---- Busy machines

TEST_F(LivenessTest, is_unknown_if_a_node_ran_late) {
  LiveCluster c("liveness", 3);
  c.elect_nobody({1, 2, 3}, 3600).log(2, evidence::Stalled{400'000});
  expect(Verdict::unknown, c, HasSubstr("The machine stalled"));
}

TEST_F(LivenessTest, does_not_accuse_a_process_that_wrote_nothing_afterwards) {
  LiveCluster c("liveness", 3);
  c.pass(200).ask(1).lead(1).split("p", {3}, {1, 2}).pass(4000);
  const CheckResult result = c.judge({3});
  EXPECT_EQ(result.verdict, Verdict::pass) << result.message;
}

}  // namespace
}  // namespace checks
