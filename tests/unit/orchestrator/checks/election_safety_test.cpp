// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>

#include "tests/unit/orchestrator/checks/run_folder.h"

namespace checks {
namespace {

using testing::AllOf;
using testing::HasSubstr;

class ElectionSafetyTest : public testing::Test {
 protected:
  ElectionSafetyTest() { tell_healthy_run(run_); }

  void expect_fail(const testing::Matcher<std::string>& message) {
    const CheckResult result = run_.check("election_safety");
    EXPECT_EQ(result.verdict, Verdict::fail);
    EXPECT_THAT(result.message, message);
    EXPECT_FALSE(result.lines.empty());
  }

  RunFolder run_;
};

TEST_F(ElectionSafetyTest, passes_if_each_term_has_one_leader) {
  run_.node(2).enter_term(2).vote("n2").persist();
  run_.node(3).enter_term(2).vote("n2").persist();
  run_.node(2).lead({"n2", "n3"});
  const CheckResult result = run_.check("election_safety");
  EXPECT_EQ(result.verdict, Verdict::pass) << result.message;
  EXPECT_EQ(result.saw, "2 leaders in 2 terms, 5 votes");
}

TEST_F(ElectionSafetyTest, fails_for_two_leaders_in_one_term) {
  run_.node(2).lead({"n2", "n3"});
  expect_fail(AllOf(HasSubstr("section 5.2"), HasSubstr("In term 1"), HasSubstr("n1"),
                    HasSubstr("n2 (incarnation 1) became leader")));
  const CheckResult result = run_.check("election_safety");
  ASSERT_EQ(result.lines.size(), 2u);
  EXPECT_EQ(evidence::file_name(result.lines[0].file), "nodes/n2.jsonl");
  EXPECT_EQ(evidence::file_name(result.lines[1].file), "nodes/n1.jsonl");
}

TEST_F(ElectionSafetyTest, fails_for_two_votes_in_one_term) {
  run_.node(3).vote("n2");
  expect_fail(AllOf(HasSubstr("One vote"), HasSubstr("In term 1, n3 voted for n1"),
                    HasSubstr("and for n2 (incarnation 2)")));
}

TEST_F(ElectionSafetyTest, fails_if_a_restart_loses_a_durable_vote) {
  run_.node(3).enter_term(5).vote("n2").persist().lose_vote().start();
  expect_fail(AllOf(HasSubstr("stable storage"), HasSubstr("term 5 with its vote for nobody"),
                    HasSubstr("last durable state was term 5 with its vote for n2")));
}

TEST_F(ElectionSafetyTest, passes_if_a_restart_loses_a_vote_that_was_not_durable) {
  run_.node(3).enter_term(5).vote("n2").start();
  EXPECT_EQ(run_.check("election_safety").verdict, Verdict::pass);
}

TEST_F(ElectionSafetyTest, passes_if_a_node_votes_again_after_a_restart_lost_its_vote) {
  run_.node(3).enter_term(5).vote("n2").start().enter_term(5).vote("n1").persist();
  EXPECT_EQ(run_.check("election_safety").verdict, Verdict::pass);
}

TEST_F(ElectionSafetyTest, lets_a_leader_count_the_vote_of_a_new_disk) {
  run_.node(3).enter_term(5).vote("n3").persist();
  run_.fault("node_killed", R"("node":"n3","inc":2,"how":"wiped")");
  run_.node(3).forget_term(0).start().enter_term(5).vote("n2").persist();
  run_.node(2).enter_term(5).vote("n2").persist().lead({"n2", "n3"});
  const CheckResult result = run_.check("election_safety");
  EXPECT_EQ(result.verdict, Verdict::pass) << result.message;
}

TEST_F(ElectionSafetyTest, allows_one_more_vote_in_a_term_with_a_new_disk) {
  run_.node(3).enter_term(5).vote("n2").persist();
  run_.fault("node_killed", R"("node":"n3","inc":2,"how":"wiped")");
  run_.node(3).forget_term(0).start().enter_term(5).vote("n1").persist();
  EXPECT_THAT(run_.check("election_safety").message, testing::Not(HasSubstr("One vote")));
  run_.node(3).vote("n2");
  EXPECT_THAT(run_.check("election_safety").message,
              HasSubstr("n3 voted for n1 (incarnation 3) and for n2 (incarnation 3)"));
}

TEST_F(ElectionSafetyTest, fails_if_a_leader_counts_a_vote_that_was_never_durable) {
  run_.node(3).enter_term(5).vote("n1");
  run_.node(1).enter_term(5).vote("n1").persist().lead({"n1", "n3"});
  expect_fail(AllOf(HasSubstr("stable storage"), HasSubstr("counting a vote of n3")));
}

TEST_F(ElectionSafetyTest, passes_if_the_sync_of_a_later_term_made_the_vote_durable) {
  run_.node(3).enter_term(5).vote("n1").enter_term(6).persist();
  run_.node(1).enter_term(5).vote("n1").persist().lead({"n1", "n3"});
  EXPECT_EQ(run_.check("election_safety").verdict, Verdict::pass);
}

TEST_F(ElectionSafetyTest, passes_if_a_term_becomes_durable_while_its_vote_waits_for_the_disk) {
  run_.node(3).enter_term(5).vote("n1");
  run_.node(3).line("persisted", "\"write\":9,\"voted_for\":null,\"log_index\":4,\"digest\":\"" +
                                     digest(14) + "\",\"snapshot_index\":0");
  run_.node(3).enter_term(6).persist();
  run_.node(1).enter_term(5).vote("n1").persist().lead({"n1", "n3"});
  const CheckResult result = run_.check("election_safety");
  EXPECT_EQ(result.verdict, Verdict::pass) << result.message;
}

TEST_F(ElectionSafetyTest, passes_if_a_restart_finds_a_vote_without_a_persisted_line) {
  run_.node(3).enter_term(5).vote("n2").persist_silently().start();
  EXPECT_EQ(run_.check("election_safety").verdict, Verdict::pass);
}

TEST_F(ElectionSafetyTest, fails_if_a_node_persists_a_vote_that_it_never_granted) {
  run_.node(2).enter_term(5).persist().enter_term(6);
  run_.node(2).line("persisted", "\"write\":9,\"voted_for\":\"n3\",\"log_index\":4,\"digest\":\"" +
                                     digest(14) + "\",\"snapshot_index\":0");
  expect_fail(
      AllOf(HasSubstr("stable storage"), HasSubstr("made term 6 with its vote for n3 durable")));
}

TEST_F(ElectionSafetyTest, fails_for_a_leader_without_a_majority) {
  run_.node(2).enter_term(2).vote("n2").persist().lead({"n2"});
  expect_fail(AllOf(HasSubstr("majority"),
                    HasSubstr("by the votes of n2, which are no quorum of n1 n2 n3")));
}

TEST_F(ElectionSafetyTest, fails_if_a_vote_is_counted_twice) {
  run_.node(2).enter_term(2).vote("n2").persist().lead({"n2", "n2"});
  expect_fail(HasSubstr("by the votes of n2 n2, which are no quorum"));
}

TEST_F(ElectionSafetyTest, fails_if_a_leader_counts_a_vote_that_was_not_granted) {
  run_.node(2).enter_term(2).vote("n2").persist().lead({"n2", "n3"});
  expect_fail(HasSubstr("counting a vote of n3, which voted for nobody"));
}

TEST_F(ElectionSafetyTest, fails_if_a_vote_became_durable_after_it_was_counted) {
  run_.node(2).enter_term(2).vote("n2").persist();
  run_.node(3).enter_term(2).vote("n2");
  run_.node(2).lead({"n2", "n3"});
  run_.node(3).persist();
  expect_fail(AllOf(HasSubstr("stable storage"), HasSubstr("counting a vote of n3, which had not "
                                                           "made its vote durable yet")));
}

// n3 has logged a line after the election, so it can't log an earlier vote anymore. The check fails
// although the rest of n3's log is damaged.
TEST_F(ElectionSafetyTest, fails_as_soon_as_the_voters_log_passes_the_election) {
  run_.node(2).enter_term(2).vote("n2").persist().lead({"n2", "n3"});
  run_.node(3).line("timed_out").bytes("?\n");
  expect_fail(HasSubstr("counting a vote of n3, which voted for nobody"));
  const CheckResult result = run_.check("election_safety");
  ASSERT_EQ(result.involved.size(), 1u);
  EXPECT_EQ(result.involved[0].node, raft::NodeId{3});
}

TEST_F(ElectionSafetyTest, fails_if_a_term_goes_back) {
  run_.node(2).enter_term(4).enter_term(3);
  expect_fail(HasSubstr("n2 went from term 4 back to term 3"));
}

TEST(ElectionSafety, is_unknown_if_no_node_voted) {
  RunFolder run;
  run.fault("run_started", "\"scenario\":\"s\",\"seed\":1,\"cluster\":\"processes\",\"nodes\":1");
  run.node(1).start(1);
  run.fault("run_ended", "\"reason\":\"completed\"");
  const CheckResult result = run.check("election_safety");
  EXPECT_EQ(result.verdict, Verdict::unknown);
  EXPECT_THAT(result.message, HasSubstr("saw nothing"));
}

}  // namespace
}  // namespace checks
