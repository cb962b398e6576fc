// SPDX-License-Identifier: Apache-2.0
// Steps that are right only if the node has heard from others. n1 leads three nodes and is cut off
// at 1.0 s. The minimum election timeout is 150 ms, and 100 ms are allowed for late handling.
#include "orchestrator/checks/conformance/reliances.h"

#include <gmock/gmock.h>

#include "tests/unit/orchestrator/checks/live_cluster.h"

namespace checks {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class ReliancesTest : public testing::Test {
 protected:
  ReliancesTest() {
    cluster_.pass(200).lead(1).pass(800).split("p", {1}, {2, 3}).pass(2000);
    state_.protocol = default_profile();
  }
  void step(spec::Reliance reliance, unsigned node, unsigned at_ms,
            raft::Role role = raft::Role::follower) {
    evidence::NodeEvent event;
    event.detail = evidence::VoteDenied{{3}, {2}, true, "leader_alive"};
    event.node = {node};
    event.at = std::chrono::milliseconds(at_ms);
    event.role = role;
    reliances_.add(reliance, event, state_);
  }
  std::vector<std::string> judge() {
    std::vector<std::string> messages;
    const Policy policy(cluster_.replay(), {});
    reliances_.judge(cluster_.replay(), [&](const Violation& wrong) {
      if (!policy.excuse_for(wrong)) messages.push_back(wrong.account);
    });
    return messages;
  }

  LiveCluster cluster_{"liveness", 3};
  spec::State state_;
  spec::Reliances reliances_;
};

TEST_F(ReliancesTest, a_voter_sticks_to_a_leader_for_the_minimum_election_timeout) {
  step(spec::Reliance::leader, 2, 900);
  step(spec::Reliance::leader, 2, 1240);
  EXPECT_THAT(judge(), IsEmpty());
  step(spec::Reliance::leader, 2, 1260);
  EXPECT_THAT(judge(), ElementsAre(HasSubstr("n2 denied its vote to n3 because it had heard from a "
                                             "leader, but no leader could reach it for 260 ms")));
}

TEST_F(ReliancesTest, a_leader_sticks_to_itself_while_a_quorum_answers) {
  step(spec::Reliance::leader, 1, 1240, raft::Role::leader);
  EXPECT_THAT(judge(), IsEmpty());
  step(spec::Reliance::leader, 1, 1260, raft::Role::leader);
  EXPECT_THAT(judge(), ElementsAre(HasSubstr("n1 denied its vote to n3")));
}

TEST_F(ReliancesTest, a_lease_ends_after_the_minimum_election_timeout) {
  step(spec::Reliance::lease, 1, 1240, raft::Role::leader);
  EXPECT_THAT(judge(), IsEmpty());
  step(spec::Reliance::lease, 1, 1400, raft::Role::leader);
  EXPECT_THAT(judge(), ElementsAre(HasSubstr("n1 served a read by its lease 400 ms after a quorum "
                                             "could answer it for the last time")));
}

TEST_F(ReliancesTest, a_stall_excuses_a_late_denial_but_no_late_lease) {
  cluster_.log(2, evidence::Stalled{400'000});
  step(spec::Reliance::leader, 2, 3000);
  EXPECT_THAT(judge(), IsEmpty());
  step(spec::Reliance::lease, 1, 3000, raft::Role::leader);
  EXPECT_THAT(judge(), ElementsAre(HasSubstr("by its lease")));
}

TEST_F(ReliancesTest, a_delayed_message_may_reach_a_node_after_its_pause) {
  cluster_.on_machine("z", "pause", 2).pass(100).heal("p");
  cluster_.disturb("d", proxy::Delay{std::chrono::milliseconds(900), {}}).pass(500);
  cluster_.split("q", {1}, {2, 3}).pass(100).heal("z").pass(2000);
  step(spec::Reliance::leader, 2, 4500);
  EXPECT_THAT(judge(), IsEmpty());
  step(spec::Reliance::leader, 2, 5500);
  EXPECT_THAT(judge(), ElementsAre(HasSubstr("no leader could reach it")));
}

TEST_F(ReliancesTest, a_wrong_clock_excuses_the_node) {
  evidence::FaultStarted fault{"c", "clock", {{1}, {2}}};
  cluster_.fault(fault);
  step(spec::Reliance::lease, 1, 3000, raft::Role::leader);
  step(spec::Reliance::leader, 2, 3000);
  EXPECT_THAT(judge(), IsEmpty());
}

}  // namespace
}  // namespace checks
