// SPDX-License-Identifier: Apache-2.0
#include "node/wire/tap/steady_role.h"

#include <gtest/gtest.h>

namespace node {
namespace {

// n2 has followed n1 in term 5 for a while, and has just been polled.
class SteadyFollower : public testing::Test {
 protected:
  SteadyFollower() { EXPECT_EQ(polls(7), "PP....P"); }

  // One letter for each heartbeat that it answers: whether the driver is polled after it.
  std::string polls(unsigned beats, std::uint64_t term = 5, raft::NodeId named = {1}) {
    std::string letters;
    while (letters.size() < beats) {
      role_.on_message({WireType::heartbeat_reply, term}, {1}, true);
      letters += role_.skips_poll(named) ? '.' : 'P';
    }
    return letters;
  }

  SteadyRole role_{{2}};
};

TEST_F(SteadyFollower, IsPolledOnceItStopsAnswering) {
  role_.on_message({WireType::heartbeat, 5}, {1}, false);
  EXPECT_FALSE(role_.skips_poll({1}));
}

TEST_F(SteadyFollower, IsPolledWhileItsDriverDisagrees) {
  EXPECT_EQ(polls(3, 5, {3}), "PPP");
}

TEST_F(SteadyFollower, IsPolledInANewTermOfTheSameLeader) {
  EXPECT_EQ(polls(3, 6), "PP.");
}

TEST_F(SteadyFollower, IsPolledAfterAChangeOfMembers) {
  role_.on_message(
      {.type = WireType::append_entries, .term = 5, .entries = {{5, "", WireChange::add}}}, {1},
      false);
  EXPECT_EQ(polls(9), "PPPPPPPP.");
}

}  // namespace
}  // namespace node
