// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/lateness.h"

#include <gtest/gtest.h>

namespace checks {
namespace {

using namespace std::chrono_literals;

template <class What>
evidence::FaultEvent fault(raft::Time at, What detail) {
  evidence::FaultEvent event;
  event.at = at;
  event.detail = std::move(detail);
  return event;
}

// A node's loop that ran so late, as it says when it runs again.
evidence::NodeEvent stall(unsigned node, raft::Time at, raft::Time late) {
  evidence::NodeEvent event;
  event.at = at;
  event.node = {node};
  event.detail = evidence::Stalled{late.count()};
  return event;
}

class LatenessTest : public testing::Test {
 protected:
  void inject(const char* kind, std::vector<raft::NodeId> nodes, raft::Time begin,
              std::optional<raft::Time> end) {
    lateness_.on_fault(fault(begin, evidence::FaultStarted{"f", kind, std::move(nodes)}));
    if (end) lateness_.on_fault(fault(*end, evidence::FaultEnded{"f"}));
  }

  replay::Lateness lateness_;
};

TEST_F(LatenessTest, a_pause_explains_its_length) {
  inject("pause", {{1}}, 10s, 12s);
  lateness_.on_node(stall(1, 12s + 5ms, 1950ms));
  EXPECT_EQ(lateness_.worst_stall_at(13s), "");
}

TEST_F(LatenessTest, short_stalls_add_up_within_the_time_that_an_expectation_measures) {
  lateness_.on_node(stall(1, 10s, 60ms));
  lateness_.on_node(stall(2, 20s, 70ms));
  EXPECT_EQ(lateness_.worst_stall_at(20s), "");
  EXPECT_EQ(lateness_.worst_stall_at(40s, 25s), "");
  EXPECT_EQ(lateness_.worst_stall_at(40s, 35s), "processes ran late 2 times, by 130 ms in all");
}

TEST_F(LatenessTest, a_stall_matters_from_its_beginning_until_5_s_after_its_end) {
  lateness_.on_node(stall(1, 12s, 1500ms));
  EXPECT_EQ(lateness_.worst_stall_at(10s), "");
  EXPECT_EQ(lateness_.worst_stall_at(11s), "n1 ran 1500 ms too late");
  EXPECT_EQ(lateness_.worst_stall_at(17s), "n1 ran 1500 ms too late");
  EXPECT_EQ(lateness_.worst_stall_at(18s), "");
}

TEST_F(LatenessTest, a_pause_explains_no_more_than_its_length) {
  inject("pause", {{1}}, 10s, 12s);
  lateness_.on_node(stall(1, 12s + 300ms, 2250ms));
  EXPECT_EQ(lateness_.worst_stall_at(13s), "n1 ran 300 ms too late");
}

TEST_F(LatenessTest, a_pause_explains_nothing_on_another_node) {
  inject("pause", {{1}}, 10s, 12s);
  lateness_.on_node(stall(2, 12s, 1500ms));
  EXPECT_EQ(lateness_.worst_stall_at(13s), "n2 ran 1500 ms too late");
}

TEST_F(LatenessTest, a_slow_machine_explains_late_steps) {
  inject("slow", {{1}, {2}}, 10s, std::nullopt);
  lateness_.on_node(stall(2, 12s, 1500ms));
  EXPECT_EQ(lateness_.worst_stall_at(13s), "");
}

TEST_F(LatenessTest, a_wrong_clock_explains_nothing) {
  inject("clock", {{1}}, 10s, std::nullopt);
  lateness_.on_node(stall(1, 12s, 500ms));
  EXPECT_EQ(lateness_.worst_stall_at(13s), "n1 ran 500 ms too late");
}

TEST_F(LatenessTest, a_kill_ends_a_pause) {
  inject("pause", {{1}}, 10s, std::nullopt);
  lateness_.on_fault(fault(11s, evidence::NodeKilled{{1}, 1}));
  lateness_.on_node(stall(1, 14s, 500ms));
  EXPECT_EQ(lateness_.worst_stall_at(15s), "n1 ran 500 ms too late");
}

TEST_F(LatenessTest, overlapping_faults_explain_a_moment_once) {
  inject("slow", {{1}}, 10s, 12s);
  lateness_.on_fault(fault(11s, evidence::FaultStarted{"g", "pause", {{1}}}));
  lateness_.on_fault(fault(12s, evidence::FaultEnded{"g"}));
  lateness_.on_node(stall(1, 12s + 500ms, 2500ms));
  EXPECT_EQ(lateness_.worst_stall_at(13s), "n1 ran 500 ms too late");
}

}  // namespace
}  // namespace checks
