// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/amnesia.h"

#include <gtest/gtest.h>

#include "tests/unit/orchestrator/checks/live_cluster.h"

namespace checks {
namespace {

TEST(Amnesia, explains_an_election_only_if_a_quorum_lacked_the_newer_members) {
  for (const bool n2_loses_the_entry : {false, true}) {
    LiveCluster c("liveness", 3);
    c.pass(200).ask(1).lead(1).pass(1);
    c.use(1, 5, voters({1, 2})).use(2, 5, voters({1, 2})).commit(1, 5).commit(2, 5).pass(1);
    c.fault(evidence::NodeKilled{{3}, 1, node::ProcessEnd::wiped}).pass(1);
    if (n2_loses_the_entry) c.use(2, 0, voters({1, 2, 3}));
    ASSERT_FALSE(replay::first_amnesiac(c.replay().course()));
    c.pass(200).ask(3).lead(3);
    EXPECT_EQ(replay::first_amnesiac(c.replay().course()).has_value(), n2_loses_the_entry);
  }
}

}  // namespace
}  // namespace checks
