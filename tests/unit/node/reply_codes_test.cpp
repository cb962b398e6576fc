// SPDX-License-Identifier: Apache-2.0
#include "node/client/reply_codes.h"

#include <gtest/gtest.h>

namespace node::client {
namespace {

// A survey sees one term only, so nothing but the name tells that it will change.
TEST(ReplyCodes, a_term_or_a_position_is_none_whatever_precedes_its_name) {
  const auto codes_under = [](const char* path) {
    Tree leaf = Tree::of_text("2");
    leaf.key = path;
    return codes_in(leaf).size();
  };
  for (const char* path : {"term", "header.raft_term", "raftTerm", "wal_index", "fsm.last_offset"})
    EXPECT_EQ(codes_under(path), 0U) << path;
  for (const char* path : {"result", "header.code", "r"})
    EXPECT_EQ(codes_under(path), 1U) << path;
}

}  // namespace
}  // namespace node::client
