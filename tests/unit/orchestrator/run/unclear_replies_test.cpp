// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/clients/unclear_replies.h"

#include <gtest/gtest.h>

namespace run {
namespace {

using Doubt = node::UnclearReply::Doubt;

node::ClientReply bare_text(const std::string& text) {
  return {"c1", 1, node::OpResult{text}, {}, {}, {}, {{"read", "{}", "", Doubt::may_be_success}}};
}

TEST(UnclearReplies, a_bare_text_is_a_value_only_if_a_client_has_written_it) {
  UnclearReplies replies;
  replies.on_request({"c2", 1, {node::OpKind::put, "k", "timeout", {}}, {}});
  EXPECT_TRUE(
      std::holds_alternative<node::OpResult>(replies.settled(bare_text("timeout"), {}).outcome));
  EXPECT_TRUE(replies.take_lines({}, true).empty());
  EXPECT_TRUE(
      std::holds_alternative<node::ClientError>(replies.settled(bare_text("busy"), {}).outcome));
  EXPECT_EQ(replies.take_lines({}, false).size(), 1U);
}

TEST(UnclearReplies, the_last_line_has_the_whole_count) {
  UnclearReplies replies;
  std::size_t lines = 0;
  for (int ms = 0; ms < 1500; ++ms) {
    const raft::Time now{std::chrono::milliseconds(ms)};
    replies.settled(bare_text("busy"), now);
    lines += replies.take_lines(now, false).size();
  }
  EXPECT_EQ(lines, 2U);
  EXPECT_EQ(replies.take_lines(std::chrono::milliseconds(1500), true).at(0).count, 1500U);
}

}  // namespace
}  // namespace run
