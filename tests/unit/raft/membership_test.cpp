// SPDX-License-Identifier: Apache-2.0
// Membership changes by joint consensus (section 6), with learners (dissertation, 4.2.1).
#include "tests/unit/raft/server.h"

namespace raft::test {
namespace {

using Refusal = Proposal::Refusal;
using Nodes = std::vector<NodeId>;

const Configuration kThree{{kS1, kS2, kS3}, {}, {}};

Server settled(const Configuration& configuration = kThree, std::uint64_t self = 1) {
  return settled_leader({.term = 2,
                         .configuration = configuration,
                         .settings = {.noop_on_election = true},
                         .self = self});
}

// All of `members` acknowledge the whole log.
void replicate_to(Server& s, const Nodes& members) {
  const std::uint64_t last = s->log().last_index().value;
  for (NodeId member : members)
    s.receive(member, accepted({.asked_in = s.term(), .prev = last, .match = last}));
}

Configuration latest_entry(const Server& s) {
  return decode_configuration(commands_of(s->log()).back()).value();
}

TEST(Membership, change_is_refused_by_a_follower) {
  Server s({.term = 2});
  s.receive(kS2, append({.term = 2}));
  const Output out = s.change_members({kS1, kS2});
  EXPECT_EQ(out.proposal->refusal, Refusal::not_leader);
  EXPECT_EQ(out.proposal->leader, kS2);
}

TEST(Membership, change_is_refused_if_invalid_or_empty) {
  Server s = settled();
  const std::string before = s.state();
  for (const auto& [voters, learners] : std::vector<std::pair<Nodes, Nodes>>{
           {{}, {}},
           {{}, {kS1}},
           {{kS2, kS1}, {}},
           {{kS1, kS1}, {}},
           {{NodeId{}, kS1}, {}},
           {{kS1}, {kS3, kS2}},
           {{kS1}, {kS2, kS2}},
           {{kS1}, {NodeId{}}},
           {{kS1, kS2}, {kS2}},
       }) {
    EXPECT_EQ(s.change_members(voters, learners).proposal->refusal, Refusal::invalid);
  }
  EXPECT_EQ(s.state(), before);
  EXPECT_EQ(s.change_members({kS1, kS2, kS3}).proposal->refusal, Refusal::no_change);
}

// Ongaro's correction to single-server changes (raft-dev, 2015-07-10).
TEST(Membership, change_is_refused_until_the_leader_has_committed_in_its_term) {
  Server s = leader({.term = 2, .log = {1}});
  EXPECT_EQ(s.change_members({kS1, kS2}).proposal->refusal, Refusal::term_too_young);
  s.receive(kS2, accepted({.asked_in = 2, .prev = 1, .match = 1}));
  EXPECT_EQ(s.change_members({kS1, kS2}).proposal->refusal, Refusal::term_too_young);
  s.propose({"a"});
  s.accept(kS2);
  ASSERT_EQ(s.commit(), 2u);
  EXPECT_TRUE(s.change_members({kS1, kS2}).proposal->accepted());
}

TEST(Membership, change_is_refused_while_another_is_uncommitted) {
  Server s = settled();
  EXPECT_TRUE(s.change_members({kS1, kS2, kS3}, {kS4}).proposal->accepted());
  EXPECT_EQ(s.change_members({kS1, kS2}).proposal->refusal, Refusal::change_under_way)
      << "the new learner is uncommitted";
  replicate_to(s, {kS2});
  EXPECT_TRUE(s.change_members({kS1, kS2}).proposal->accepted());
  ASSERT_TRUE(s->configuration().joint());
  EXPECT_EQ(s.change_members({kS1}).proposal->refusal, Refusal::change_under_way);
  replicate_to(s, {kS2});
  ASSERT_FALSE(s->configuration().joint());
  EXPECT_EQ(s.change_members({kS1}).proposal->refusal, Refusal::change_under_way)
      << "C_new is uncommitted";
  replicate_to(s, {kS2});
  EXPECT_TRUE(s.change_members({kS1}).proposal->accepted());
}

// "The leader [...] stores the configuration for joint consensus (C_old,new) as a log entry"
TEST(Membership, change_of_voters_appends_a_joint_configuration) {
  Server s = settled();
  const Output out = s.change_members({kS1, kS4, kS5}, {kS2});
  EXPECT_EQ(out.proposal->first_index, Index{2});
  EXPECT_EQ(out.proposal->term, Term{2});
  const Configuration joint{{kS1, kS4, kS5}, {kS1, kS2, kS3}, {kS2}};
  EXPECT_EQ(s->configuration(), joint) << "in force as soon as it is appended";
  EXPECT_EQ(s->configuration_index(), Index{2});
  EXPECT_EQ(latest_entry(s), joint);
  EXPECT_EQ(noted<ConfigurationChanged>(out).at(0).index, Index{2});
  EXPECT_EQ(sent<AppendEntries>(out).size(), 4u) << "to the members of both halves";
}

TEST(Membership, change_of_learners_is_one_entry) {
  Server s = settled();
  s.change_members({kS1, kS2, kS3}, {kS4});
  EXPECT_FALSE(s->configuration().joint());
  replicate_to(s, {kS2});
  EXPECT_EQ(s.commit(), 2u);
  EXPECT_EQ(s->log().last_index(), Index{2});
}

TEST(Membership, joint_configuration_commits_with_both_majorities) {
  Server s = settled();
  s.change_members({kS1, kS4, kS5});
  replicate_to(s, {kS2, kS3});
  EXPECT_EQ(s.commit(), 1u) << "a majority of C_old only";
  replicate_to(s, {kS4});
  EXPECT_EQ(s.commit(), 2u);
  Server t = settled();
  t.change_members({kS1, kS4, kS5});
  replicate_to(t, {kS4, kS5});
  EXPECT_EQ(t.commit(), 1u) << "a majority of C_new only";
  replicate_to(t, {kS3});
  EXPECT_EQ(t.commit(), 2u);
}

// "Once C_old,new has been committed, [...] it is now safe for the leader to create a log entry
// describing C_new and replicate it to the cluster."
TEST(Membership, leader_leaves_the_joint_configuration_by_itself) {
  Server s = settled();
  s.change_members({kS1, kS2}, {kS3});
  EXPECT_TRUE(s->configuration().joint());
  replicate_to(s, {kS2});
  const Configuration last{{kS1, kS2}, {}, {kS3}};
  EXPECT_EQ(s->configuration(), last);
  EXPECT_EQ(s->configuration_index(), Index{3});
  EXPECT_EQ(latest_entry(s), last);
  replicate_to(s, {kS2});
  EXPECT_EQ(s.commit(), 3u);
  EXPECT_EQ(s->log().last_index(), Index{3}) << "C_new is appended only once";
}

// The commit of an earlier entry does not end the joint phase.
TEST(Membership, leader_keeps_the_joint_configuration_until_it_is_committed) {
  Server s = settled();
  s.propose({"a"});
  s.change_members({kS1, kS2});
  s.receive(kS2, accepted({.asked_in = 2, .prev = 1, .match = 2}));
  ASSERT_EQ(s.commit(), 2u);
  EXPECT_TRUE(s->configuration().joint());
  EXPECT_EQ(s->log().last_index(), Index{3});
}

TEST(Membership, removed_leader_leads_until_its_removal_is_committed) {
  Server s = settled();
  s.change_members({kS2, kS3});
  s.propose({"a"});
  s.receive(kS2, accepted({.asked_in = 2, .prev = 1, .match = 2}));
  s.receive(kS3, accepted({.asked_in = 2, .prev = 1, .match = 2}));
  ASSERT_FALSE(s->configuration().joint());
  s.receive(kS2, accepted({.asked_in = 2, .prev = 2, .match = 3}));
  s.receive(kS3, accepted({.asked_in = 2, .prev = 2, .match = 3}));
  ASSERT_EQ(s.commit(), 3u) << "the command is committed, C_new after it is not";
  EXPECT_EQ(s.role(), Role::leader);
}

TEST(Membership, new_leader_leaves_an_inherited_joint_configuration) {
  const Configuration joint{{kS1, kS2}, {kS1, kS2, kS3}, {}};
  Server s({.term = 1, .configuration = kThree});
  s.receive(kS3, append({.term = 1}, {configuration_entry(1, joint)}));
  s.receive(kS3, append({.term = 1, .prev = {1, 1}, .commit = 1}));
  ASSERT_EQ(s.commit(), 1u);
  s.wake();
  s.receive(kS2, vote(2));
  ASSERT_EQ(s.role(), Role::leader);
  EXPECT_EQ(s.change_members({kS1}).proposal->refusal, Refusal::change_under_way);
  s.propose({"a"});
  EXPECT_TRUE(s->configuration().joint()) << "no entry of its own term is committed yet";
  replicate_to(s, {kS2});
  EXPECT_FALSE(s->configuration().joint());
  EXPECT_EQ(s->configuration().voters, (Nodes{kS1, kS2}));
}

TEST(Membership, learner_gets_the_log_but_counts_in_no_quorum) {
  Server s = settled({{kS1, kS2, kS3}, {}, {kS4, kS5}});
  const Output out = s.propose({"a"});
  EXPECT_EQ(sent<AppendEntries>(out, kS4).at(0).entries.size(), 1u);
  replicate_to(s, {kS4, kS5});
  EXPECT_EQ(s.commit(), 1u);
  replicate_to(s, {kS3});
  EXPECT_EQ(s.commit(), 2u);
}

// nextIndex starts after the last log entry, as it does after an election.
TEST(Membership, new_member_is_probed_from_the_end_of_the_log) {
  Server s = settled();
  const Output out = s.change_members({kS1, kS2, kS3}, {kS4});
  EXPECT_EQ(s.replication(kS4), Replication::probe);
  EXPECT_EQ(s.match(kS4), 0u);
  const AppendEntries first = sent<AppendEntries>(out, kS4).at(0);
  EXPECT_EQ(first.prev_log_index, Index{2});
  EXPECT_EQ(s.match(kS2), 1u) << "the progress of other followers is kept";
}

// The latest configuration in the log is in force, even after a truncation (dissertation, 4.1).
TEST(Membership, change_is_rolled_back_with_its_entry) {
  const Configuration joint{{kS1, kS4, kS5}, {kS1, kS2, kS3}, {}};
  const Configuration learner{{kS1, kS2, kS3}, {}, {kS4}};
  Server s({.term = 2, .log = {1}});
  s.receive(kS2, append({.term = 2, .prev = {1, 1}},
                        {configuration_entry(2, learner), configuration_entry(2, joint)}));
  ASSERT_EQ(s->configuration(), joint);
  const Output one = s.receive(kS3, append({.term = 3, .prev = {2, 2}, .entries = {3}}));
  EXPECT_EQ(s->configuration(), learner);
  EXPECT_EQ(s->configuration_index(), Index{2});
  EXPECT_EQ(noted<ConfigurationChanged>(one).at(0).configuration, learner);
  const Output nothing = s.receive(kS4, append({.term = 4, .prev = {2, 2}, .entries = {4}}));
  EXPECT_TRUE(noted<ConfigurationChanged>(nothing).empty())
      << "the configuration is before the conflict";
  s.receive(kS5, append({.term = 5, .prev = {1, 1}, .entries = {5}}));
  EXPECT_EQ(s->configuration(), kThree);
  EXPECT_EQ(s->configuration_index(), Index{});
}

TEST(Membership, last_configuration_of_a_message_is_in_force) {
  const Configuration joint{{kS1, kS2}, {kS1, kS2, kS3}, {}};
  const Configuration two{{kS1, kS2}, {}, {}};
  Server s({.term = 2});
  const Output out = s.receive(
      kS2, append({.term = 2}, {configuration_entry(2, joint), configuration_entry(2, two)}));
  EXPECT_EQ(s->configuration(), two);
  EXPECT_EQ(noted<ConfigurationChanged>(out).size(), 2u);
}

TEST(Membership, election_needs_both_majorities_while_joint) {
  const Configuration joint{{kS1, kS4, kS5}, {kS1, kS2, kS3}, {}};
  Server s({.term = 1});
  s.receive(kS2, append({.term = 1}, {configuration_entry(1, joint)}));
  EXPECT_EQ(sent<RequestVote>(s.wake()).size(), 4u);
  s.receive(kS4, vote(2));
  s.receive(kS5, vote(2));
  EXPECT_EQ(s.role(), Role::candidate);
  s.receive(kS2, vote(2));
  EXPECT_EQ(s.role(), Role::leader);
}

// "the leader steps down (returns to follower state) once it has committed the C_new log entry.
// [...] there will be a period of time [...] when the leader is managing a cluster that does not
// include itself; it replicates log entries but does not count itself in majorities."
TEST(Membership, removed_leader_does_not_count_itself) {
  Server s = settled();
  s.change_members({kS2, kS3});
  replicate_to(s, {kS2, kS3});
  ASSERT_EQ(s->configuration(), (Configuration{{kS2, kS3}, {}, {}}));
  replicate_to(s, {kS2});
  EXPECT_EQ(s.commit(), 2u) << "both voters are needed";
  EXPECT_EQ(s.role(), Role::leader);
}

TEST(Membership, removed_leader_steps_down_and_asks_the_longest_log_to_campaign) {
  Server s = settled({{kS1, kS2, kS3, kS4}, {}, {kS5}});
  s.change_members({kS2, kS3, kS4}, {kS5});
  replicate_to(s, {kS2, kS3, kS5});
  ASSERT_FALSE(s->configuration().joint());
  const std::uint64_t c_new = s->log().last_index().value;
  s.propose({"after"});
  s.receive(kS5, accepted({.asked_in = 2, .prev = c_new, .match = c_new + 1}));
  s.receive(kS4, accepted({.asked_in = 2, .prev = c_new, .match = c_new + 1}));
  ASSERT_EQ(s.role(), Role::leader);
  const Output out = s.receive(kS2, accepted({.asked_in = 2, .prev = c_new, .match = c_new}));
  EXPECT_EQ(s.role(), Role::follower);
  EXPECT_EQ(s.commit(), c_new);
  EXPECT_EQ(noted<RoleChanged>(out).at(0).reason, RoleChanged::Reason::removed);
  for (NodeId peer : {kS2, kS3, kS4, kS5})
    EXPECT_EQ(sent<AppendEntries>(out, peer).back().leader_commit, Index{c_new});
  ASSERT_EQ(sent<TimeoutNow>(out).size(), 1u);
  EXPECT_EQ(sent<TimeoutNow>(out, kS4).size(), 1u) << "the voter with the longest log";
}

TEST(Membership, leader_that_becomes_a_learner_steps_down) {
  Server s = settled();
  s.change_members({kS2, kS3}, {kS1});
  replicate_to(s, {kS2, kS3});
  replicate_to(s, {kS2, kS3});
  EXPECT_EQ(s.role(), Role::follower);
}

// The last message carries the commit index, so that the follower learns of its removal.
TEST(Membership, removed_follower_gets_one_last_message) {
  Server s = settled();
  s.change_members({kS1, kS2});
  replicate_to(s, {kS2});
  EXPECT_EQ(s->progress().size(), 2u) << "S3 stays until it got the last message";
  replicate_to(s, {kS2});
  ASSERT_EQ(s.commit(), 3u);
  const AppendEntries last = sent<AppendEntries>(s.wake(), kS3).at(0);
  EXPECT_EQ(last.leader_commit, Index{3});
  EXPECT_EQ(s->progress().size(), 1u);
  EXPECT_TRUE(sent<AppendEntries>(s.wake(), kS3).empty());
  EXPECT_TRUE(s.receive(kS3, accepted(last)).messages.empty());
}

// A follower that never answered gets all missing entries with the last message. It is the last
// chance to learn of the removal.
TEST(Membership, last_message_to_a_removed_follower_carries_its_removal) {
  Server s = leader({.term = 2, .settings = {.noop_on_election = true}});
  s.accept(kS2);
  s.change_members({kS1, kS2});
  replicate_to(s, {kS2});
  replicate_to(s, {kS2});
  const AppendEntries last = sent<AppendEntries>(s.wake(), kS3).at(0);
  ASSERT_EQ(last.entries.size(), 3u);
  EXPECT_EQ(last.entries[2].kind, EntryKind::configuration);
}

// S4 is a learner whose reply to `request` is still on its way when it is removed and added again.
class ReturnedMember : public testing::TestWithParam<bool> {
 protected:
  ReturnedMember() {
    request_ = sent<AppendEntries>(s_.wake(), kS4).at(0);
    s_.change_members({kS1, kS2, kS3});
    replicate_to(s_, {kS2});
    if (GetParam()) s_.wake();  // the heartbeat after which the leader forgets S4
    probe_ = sent<AppendEntries>(s_.change_members({kS1, kS2, kS3}, {kS4}), kS4).at(0);
    s_.pass(Duration{1});
  }
  void expect_ignored(const Message& reply) {
    const Progress before = s_.progress(kS4);
    EXPECT_TRUE(s_.receive(kS4, reply).messages.empty());
    EXPECT_EQ(s_.match(kS4), 0U);
    EXPECT_EQ(s_.progress(kS4).next_index(), before.next_index());
    EXPECT_EQ(s_.progress(kS4).last_contact(), before.last_contact());
    EXPECT_EQ(s_.progress(kS4).answered_round(), Round{});
  }

  Server s_ = settled({{kS1, kS2, kS3}, {}, {kS4}});
  AppendEntries request_;
  AppendEntries probe_;
};
INSTANTIATE_TEST_SUITE_P(Membership, ReturnedMember, testing::Bool());

TEST_P(ReturnedMember, replies_of_its_earlier_membership_are_ignored) {
  AppendEntriesReply rejection =
      refused({.asked_in = 2, .prev = probe_.prev_log_index.value, .conflict_index = 1});
  rejection.round = request_.round;
  InstallSnapshot snapshot = chunk({.term = 2, .last = {1, 2}, .data = "state"});
  snapshot.round = request_.round;
  expect_ignored(accepted(request_));
  expect_ignored(rejection);
  expect_ignored(installed(snapshot));
  expect_ignored(wants(snapshot, 0));
}

TEST_P(ReturnedMember, its_reply_to_the_first_new_request_counts) {
  s_.receive(kS4, accepted(probe_));
  EXPECT_EQ(s_.match(kS4), probe_.prev_log_index.value + probe_.entries.size());
}

}  // namespace
}  // namespace raft::test
