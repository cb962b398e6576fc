// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/resolve.h"

#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace run {
namespace {

using raft::NodeId;
using testing::ElementsAre;
using testing::IsEmpty;
using Kind = scenario::Target::Kind;
using Nodes = std::vector<NodeId>;

class ResolveTest : public testing::Test {
 protected:
  ResolveTest() {
    for (NodeId node : view_.all()) {
      view_.on_started(node, 1);
      view_.on_ready(node);
    }
  }
  void lead(std::uint64_t node) {
    node::Status status;
    status.node = {node};
    status.incarnation = 1;
    status.role = raft::Role::leader;
    status.term = {1};
    view_.on_status(status);
  }
  Nodes resolve(Kind kind, unsigned number = 0, Nodes nodes = {}, const std::string& id = "") {
    return run::resolve({kind, std::move(nodes), number, id}, view_, remembered_, random_);
  }

  ClusterView view_{5, {{{1}, {2}, {3}, {4}, {5}}, {}, {}}};
  Remembered remembered_;
  raft::Random random_{1};
};

TEST_F(ResolveTest, node_names_resolve_to_sorted_nodes) {
  EXPECT_THAT(resolve(Kind::nodes, 0, {{4}, {2}}), ElementsAre(NodeId{2}, NodeId{4}));
  EXPECT_EQ(resolve(Kind::all).size(), 5u);
}

TEST_F(ResolveTest, leader_targets_are_empty_without_a_leader) {
  for (Kind kind : {Kind::leader, Kind::leader_plus, Kind::follower, Kind::followers}) {
    EXPECT_THAT(resolve(kind), IsEmpty());
    EXPECT_TRUE(needs_leader({kind, {}, 0, ""}));
  }
  EXPECT_FALSE(needs_leader({Kind::one, {}, 0, ""}));
}

TEST_F(ResolveTest, logs_choose_among_the_voters_that_have_reported) {
  EXPECT_THAT(resolve(Kind::longest_log), IsEmpty());
  node::Status status;
  status.incarnation = 1;
  for (const auto& [index, term] : {std::pair{9U, 3U}, {2U, 1U}, {7U, 1U}, {9U, 2U}}) {
    ++status.node;
    status.log_index = {index};
    status.log_term = raft::Term{term};
    view_.on_status(status);
  }
  EXPECT_THAT(resolve(Kind::longest_log), ElementsAre(NodeId{4}));
  EXPECT_THAT(resolve(Kind::shortest_log), ElementsAre(NodeId{2}));
  EXPECT_THAT(resolve(Kind::oldest_log), ElementsAre(NodeId{3}));
}

TEST_F(ResolveTest, leader_plus_wraps_around) {
  lead(4);
  EXPECT_THAT(resolve(Kind::leader), ElementsAre(NodeId{4}));
  EXPECT_THAT(resolve(Kind::leader_plus, 1), ElementsAre(NodeId{5}));
  EXPECT_THAT(resolve(Kind::leader_plus, 2), ElementsAre(NodeId{1}));
}

TEST_F(ResolveTest, followers_are_the_other_connected_voters) {
  lead(4);
  view_.isolate("cut", {{1}});
  view_.on_exited({2});
  EXPECT_THAT(resolve(Kind::followers), ElementsAre(NodeId{3}, NodeId{5}));
  std::set<NodeId> drawn;
  for (int i = 0; i < 50; ++i) {
    const Nodes one = resolve(Kind::follower);
    ASSERT_EQ(one.size(), 1u);
    drawn.insert(one.front());
  }
  EXPECT_THAT(drawn, ElementsAre(NodeId{3}, NodeId{5}));
}

TEST_F(ResolveTest, majority_is_the_smallest_and_minority_the_largest) {
  std::set<Nodes> majorities;
  for (int i = 0; i < 200; ++i) {
    EXPECT_EQ(resolve(Kind::minority).size(), 2u);
    majorities.insert(resolve(Kind::majority));
  }
  EXPECT_EQ(majorities.size(), 10u) << "every majority occurs";
  for (const Nodes& nodes : majorities)
    EXPECT_EQ(nodes.size(), 3u);
}

TEST_F(ResolveTest, random_may_draw_a_node_twice) {
  std::set<std::size_t> sizes;
  for (int i = 0; i < 200; ++i)
    sizes.insert(resolve(Kind::random, 3).size());
  EXPECT_THAT(sizes, ElementsAre(1u, 2u, 3u));
}

TEST_F(ResolveTest, ids_resolve_to_the_nodes_of_earlier_steps) {
  remembered_["first"] = {{5}};
  EXPECT_THAT(resolve(Kind::remembered, 0, {}, "first"), ElementsAre(NodeId{5}));
  EXPECT_THAT(resolve(Kind::remembered, 2, {}, "first"), ElementsAre(NodeId{2}));
  EXPECT_THAT(resolve(Kind::remembered, 0, {}, "second"), IsEmpty());
}

// n2, n3 and n5 are voters, n4 is a learner, and n1 is not a member.
class ResolveMembersTest : public ResolveTest {
 protected:
  ResolveMembersTest() {
    node::Status status;
    status.node = {3};
    status.incarnation = 1;
    status.role = raft::Role::leader;
    status.term = {1};
    status.configuration = {{{2}, {3}, {5}}, {}, {{4}}};
    status.configuration_index = status.commit_index = {9};
    view_.on_status(status);
  }
};

TEST_F(ResolveMembersTest, followers_exclude_learners) {
  EXPECT_THAT(resolve(Kind::followers), ElementsAre(NodeId{2}, NodeId{5}));
  EXPECT_EQ(resolve(Kind::all).size(), 5u) << "members or not";
}

TEST_F(ResolveMembersTest, leader_plus_skips_learners) {
  EXPECT_THAT(resolve(Kind::leader_plus, 1), ElementsAre(NodeId{5}));
  EXPECT_THAT(resolve(Kind::leader_plus, 2), ElementsAre(NodeId{2}));
  EXPECT_THAT(resolve(Kind::leader_plus, 3), ElementsAre(NodeId{3}));
  remembered_["removed"] = {{4}};
  EXPECT_THAT(resolve(Kind::remembered, 1, {}, "removed"), ElementsAre(NodeId{5}));
  EXPECT_THAT(resolve(Kind::remembered, 2, {}, "removed"), ElementsAre(NodeId{2}));
}

TEST_F(ResolveMembersTest, majorities_consist_of_voters_and_random_draws_of_members) {
  std::set<NodeId> of_quorums;
  std::set<NodeId> members;
  for (int i = 0; i < 100; ++i) {
    const Nodes majority = resolve(Kind::majority);
    EXPECT_EQ(majority.size(), 2u);
    of_quorums.insert(majority.begin(), majority.end());
    const Nodes minority = resolve(Kind::minority);
    EXPECT_EQ(minority.size(), 1u);
    of_quorums.insert(minority.begin(), minority.end());
    members.insert(resolve(Kind::one).front());
    members.insert(resolve(Kind::random, 1).front());
  }
  EXPECT_THAT(of_quorums, ElementsAre(NodeId{2}, NodeId{3}, NodeId{5}));
  EXPECT_THAT(members, ElementsAre(NodeId{2}, NodeId{3}, NodeId{4}, NodeId{5}));
}

}  // namespace
}  // namespace run
