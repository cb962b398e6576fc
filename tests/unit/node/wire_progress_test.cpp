// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/wire_progress.h"

#include <gtest/gtest.h>

namespace node {
namespace {

struct Followed : WireProgress {
  bool gets(std::uint64_t term, std::uint64_t previous) {
    return on_message({WireType::append_entries, term, previous}, raft::NodeId{1}, false);
  }
  bool answers(std::uint64_t term, std::optional<std::uint64_t> index, bool success) {
    return on_message({.type = WireType::append_entries_reply,
                       .term = term,
                       .log_index = index,
                       .success = success},
                      raft::NodeId{1}, true);
  }
};

TEST(WireProgress, only_a_new_entry_or_a_leader_that_backs_up_is_a_gain) {
  Followed node;
  EXPECT_FALSE(node.gets(1, 9));
  EXPECT_TRUE(node.gets(1, 8));
  EXPECT_FALSE(node.gets(1, 9));
  EXPECT_FALSE(node.gets(1, 8));
  EXPECT_FALSE(node.gets(2, 7));
  EXPECT_TRUE(node.answers(2, 7, true));
  EXPECT_FALSE(node.answers(2, 7, true));
  EXPECT_EQ(node.held(), 7U);
}

TEST(WireProgress, a_stale_tail_counts_for_nothing_once_it_is_rejected) {
  Followed node;
  node.gets(1, 0);
  node.answers(1, 7, true);
  node.answers(1, {}, false);  // an append that came out of order
  EXPECT_EQ(node.held(), 7U);
  node.gets(2, 5);
  node.answers(2, {}, false);
  EXPECT_EQ(node.held(), 0U);
}

TEST(WireProgress, a_snapshot_is_held_only_if_appends_may_resume_after_it) {
  const raft::NodeId leader{1};
  Followed node;
  EXPECT_TRUE(node.on_message({WireType::install_snapshot, 1, 20}, leader, false));
  node.on_message(
      {.type = WireType::install_snapshot_reply, .term = 1, .log_index = 20, .success = true},
      leader, true);
  EXPECT_EQ(node.held(), 0U);
  node.on_message({WireType::heartbeat, 1}, leader, false);
  EXPECT_EQ(node.held(), 20U);
  node.gets(1, 20);
  node.answers(1, {}, false);
  EXPECT_FALSE(node.on_message({WireType::install_snapshot, 1, 21}, leader, false));
  node.on_message({WireType::heartbeat, 1}, leader, false);
  EXPECT_EQ(node.held(), 0U);
  EXPECT_TRUE(node.answers(1, 21, true));
}

TEST(WireProgress, an_acknowledgement_without_an_index_leaves_it_unknown) {
  Followed node;
  node.gets(1, 0);
  node.answers(1, {}, true);
  EXPECT_FALSE(node.is_known());
}

}  // namespace
}  // namespace node
