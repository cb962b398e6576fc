// SPDX-License-Identifier: Apache-2.0
// How far a power loss that the kind need not survive reaches on the wire.
#include <gtest/gtest.h>

#include "tests/unit/orchestrator/checks/wire_story.h"

namespace wire_stories {
namespace {

struct LossyStory : Story {
  LossyStory() : Story(3, {.survives_power_loss = false}) {}

  void cut_power(Number node) {
    fault(evidence::NodeKilled{raft::NodeId{node}, 1, node::ProcessEnd::power_lost});
    fault(evidence::DiskEvent{raft::NodeId{node},
                              {node::DiskEffect::lost, node::DiskCall::write, "wal", "is gone"}});
    fault(evidence::NodeReady{raft::NodeId{node}, 2, 0});
    start(node);
  }
  // n1 commits entry 2 with the copy of n2.
  void commit_without_n3() {
    call(1, 2, append(1, 1, 1, 1, {{1, "b"}}), ack(1, 2));
    pass(1, 2, append(1, 2, 1, 2));
  }
  void elect_n3() {
    call(3, 2, ask(2, 1, 1), vote(2));
    call(3, 2, append(2, 1, 1, 1, {{2, "c"}}), ack(2, 2));
  }
};

TEST(AfterALoss, a_leader_may_lack_only_what_was_committed_before) {
  LossyStory before;
  before.commit_without_n3();
  before.cut_power(2);
  before.elect_n3();
  EXPECT_EQ(before.broken(), Ids{}) << before.said;

  LossyStory after;
  after.cut_power(2);
  after.wait(std::chrono::seconds(10));
  after.commit_without_n3();
  after.elect_n3();
  EXPECT_EQ(after.broken(), (Ids{"conformance.up_to_date", "leader_completeness.missing_entry"}));
}

TEST(AfterALoss, a_commit_still_needs_a_quorum) {
  LossyStory s;
  s.cut_power(2);
  s.lose(1, 2, append(1, 1, 1, 2, {{1, "b"}}));
  EXPECT_EQ(s.broken(), Ids{"commit_safety.no_quorum"});
}

TEST(AfterALoss, a_forgotten_vote_may_give_a_term_two_leaders) {
  LossyStory s;
  s.cut_power(2);
  s.cut_power(3);
  s.call(3, 2, ask(1, 0, 0), vote(1));
  s.call(3, 2, append(1, 0, 0, 0, {{1, "z"}}), ack(1, 1));
  EXPECT_EQ(s.broken(), Ids{}) << s.said;
}

TEST(AfterALoss, a_write_is_safe_once_a_leader_that_has_it_commits) {
  for (const Number last_index : {1U, 2U}) {
    LossyStory s;
    s.wait(std::chrono::seconds(1));
    const raft::Time began = s.run().now();
    s.commit_without_n3();
    const replay::Interval write{began, s.run().now()};
    s.wait(std::chrono::seconds(1));
    s.cut_power(1);
    s.cut_power(2);
    const replay::Interval since{s.run().now()};
    s.call(2, 3, ask(2, last_index, 1), vote(2));
    s.call(2, 3, append(2, last_index, 1, 0, {{2, "c"}}), ack(2, last_index + 1));
    EXPECT_FALSE(s.run().wire().leaderships().commit_again(write, since));
    s.pass(2, 3, append(2, last_index + 1, 2, last_index + 1));
    EXPECT_EQ(s.run().wire().leaderships().commit_again(write, since), last_index == 2);
  }
}

}  // namespace
}  // namespace wire_stories
