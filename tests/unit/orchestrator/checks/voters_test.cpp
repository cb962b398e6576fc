// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/liveness/voters.h"

#include <gtest/gtest.h>

namespace voters_test {
namespace {

TEST(Voters, include_a_promoted_learner_that_names_no_members) {
  checks::Voters voters({{1}, {2}, {3}}, true);
  voters.on_named({3}, {});
  for (const std::uint64_t node : {1U, 2U})
    voters.on_named({node}, {{{1}, {2}}, {{3}}});
  EXPECT_FALSE(voters.is_majority({{2}, {3}}, {}));
  for (const std::uint64_t node : {1U, 2U})
    voters.on_named({node}, {{{1}, {2}, {3}}, {}});
  EXPECT_TRUE(voters.is_majority({{2}, {3}}, {}));
}

TEST(Voters, are_those_of_the_committed_configuration) {
  const evidence::NamedMembers before{{{1}, {2}}, {{3}}};
  const evidence::NamedMembers after{{{1}, {2}, {3}}, {}};
  checks::Voters voters({{1}, {2}, {3}}, true);
  for (const raft::NodeId node : after.voters)
    voters.on_named(node, before);
  voters.on_named({2}, after);
  EXPECT_FALSE(voters.is_majority({{2}, {3}}, {}));
  voters.on_named({1}, after);
  EXPECT_TRUE(voters.is_majority({{2}, {3}}, {}));
  EXPECT_FALSE(voters.is_majority({{2}, {3}}, {{3}}));
  EXPECT_FALSE(voters.is_majority({{3}}, {}));
  // A node cannot vote for one that it has never heard of.
  voters.on_named({3}, {{{1}}, {{3}}});
  EXPECT_FALSE(voters.is_majority({{2}, {3}}, {}));
}

}  // namespace
}  // namespace voters_test
