// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/polled_roles.h"

#include <gtest/gtest.h>

namespace run {
namespace {

class PolledRolesTest : public testing::Test {
 protected:
  node::Status says(unsigned node, unsigned leader, unsigned incarnation = 1) {
    node::Status status;
    status.node = {node};
    status.incarnation = incarnation;
    status.leader = {leader};
    status.role = node == leader ? raft::Role::leader : raft::Role::follower;
    status.configuration = members_;
    return roles_.numbered(status);
  }

  raft::Configuration members_{{{1}, {2}, {3}}, {}, {}};
  PolledRoles roles_{members_};
};

TEST_F(PolledRolesTest, a_leadership_keeps_its_number_and_followers_share_it) {
  const raft::Term first = says(1, 1).term;
  EXPECT_EQ(says(1, 1).term, first);
  EXPECT_EQ(says(2, 1).term, first);
}

TEST_F(PolledRolesTest, a_deposed_leader_that_does_not_know_it_stays_behind) {
  says(1, 1);
  const raft::Term second = says(2, 2).term;
  EXPECT_LT(says(1, 1).term, second);
  EXPECT_EQ(says(3, 2).term, second);
}

TEST_F(PolledRolesTest, leading_again_is_a_new_leadership) {
  const raft::Term first = says(1, 1).term;
  says(1, 0);
  const raft::Term second = says(1, 1).term;
  EXPECT_GT(second, first);
  EXPECT_GT(says(1, 1, 2).term, second);
}

TEST_F(PolledRolesTest, only_the_latest_leader_changes_the_members) {
  says(1, 1);
  const node::Status before = says(2, 2);
  members_.voters.pop_back();
  EXPECT_LE(says(1, 1).configuration_index, before.configuration_index);
  EXPECT_LE(says(3, 2).configuration_index, before.configuration_index);
  const node::Status after = says(2, 2);
  EXPECT_EQ(after.configuration, members_);
  EXPECT_GT(after.configuration_index, before.configuration_index);
}

}  // namespace
}  // namespace run
