// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/conditions/event_counts.h"

#include <gtest/gtest.h>

#include "orchestrator/evidence/line_pattern.h"

namespace run {
namespace {

TEST(LinePattern, has_no_time_number_or_id) {
  EXPECT_EQ(evidence::pattern_of_line("00:00:03 INFO: 69d88a3f got MsgVoteResp from beef, term 3"),
            "INFO got MsgVoteResp from term");
  EXPECT_EQ(evidence::pattern_of_line("group S-R3F-qWzXkLpT \xff leads"), "group S leads");
  EXPECT_EQ(evidence::pattern_of_line(""), "");
}

TEST(EventCounts, select_lines_by_their_text_and_by_their_novelty) {
  const scenario::EventCondition any{.type = "printed"};
  const scenario::EventCondition snapshot{.type = "printed", .text = "snap"};
  const scenario::EventCondition news{.type = "printed", .is_new = true};
  EventCounts counts;
  counts.on_logged({1}, {"printed", "votes in term 1"});
  for (const auto& condition : {any, snapshot, news})
    counts.watch(condition);
  for (const char* line : {"votes in term 2", "Snapshot 7", "Snapshot 9"})
    counts.on_logged({2}, {"printed", line});
  counts.on_logged({2}, {"role_changed"});
  EXPECT_EQ(counts.of(any, {1}), 0U);
  EXPECT_EQ(counts.of(any, {2}), 3U);
  EXPECT_EQ(counts.of(snapshot, {2}), 2U);
  EXPECT_EQ(counts.of(news, {2}), 1U);
}

}  // namespace
}  // namespace run
