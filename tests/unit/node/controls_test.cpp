// SPDX-License-Identifier: Apache-2.0
#include "node/client/controls.h"

#include <gtest/gtest.h>

namespace node::client {
namespace {

using Bodies = std::vector<std::string>;

Reply reply_with(const std::string& body) {
  return Reply::of_output(true, Tree::of_number(200), body);
}

// Whether the reply counts as a success, after a survey with these replies at each node.
bool is_done(const std::vector<Bodies>& confirmed, const std::string& without_quorum,
             const std::string& body) {
  std::vector<std::vector<ReplyShapes::Sample>> of_nodes;
  for (const Bodies& bodies : confirmed) {
    of_nodes.emplace_back();
    for (const std::string& one : bodies)
      of_nodes.back().emplace_back("write", Meaning::done, reply_with(one), Values{});
  }
  of_nodes.front().emplace_back("write", Meaning::without_quorum, reply_with(without_quorum),
                                Values{});
  ReplyShapes shapes;
  for (const ReplyShapes::Sample& sample : controlled(of_nodes))
    shapes.add(ReplyShapes::Sample(sample.word()));
  return shapes.is_confirmed("write", Meaning::done, reply_with(body), {});
}

TEST(Controls, a_timeout_that_was_committed_later_is_no_success) {
  const std::string yes = R"({"ok":true})";
  const std::string no = R"({"ok":false})";
  EXPECT_TRUE(is_done({{yes, no}}, no, yes));
  EXPECT_FALSE(is_done({{yes, no}}, no, no));
}

TEST(Controls, a_number_may_be_all_that_differs) {
  for (const Bodies& done : {Bodies{R"({"copies":2})"}, {R"({"copies":2})", R"({"copies":3})"}}) {
    EXPECT_TRUE(is_done({done}, R"({"copies":1})", done.back()));
    EXPECT_FALSE(is_done({done}, R"({"copies":1})", R"({"copies":1})"));
  }
  EXPECT_FALSE(is_done({{"copies=2"}}, "copies=1", "copies=1"));
}

TEST(Controls, a_number_that_was_always_a_majority_must_stay_one) {
  const Bodies two{R"({"copies":2})"};
  EXPECT_TRUE(is_done({two, two, two}, "", R"({"copies":3})"));
  EXPECT_FALSE(is_done({two, two, two}, "", R"({"copies":1})"));
  EXPECT_TRUE(is_done({two, two, {R"({"copies":1})"}}, "", R"({"copies":1})"));
  EXPECT_FALSE(is_done({two, two, two}, R"({"copies":3})", R"({"copies":3})"));
}

TEST(Controls, a_server_that_acknowledges_without_a_quorum_is_held_to_it) {
  EXPECT_TRUE(is_done({{R"({"n":7})", R"({"n":8})"}}, R"({"n":9})", R"({"n":12})"));
  EXPECT_TRUE(is_done({{"OK"}, {"OK relayed"}}, "OK", "OK"));
}

TEST(Controls, a_number_in_markup_hides_no_word) {
  const auto xml = [](const std::string& word) {
    return "<?xml version='1.0'?><a>" + word + "</a>";
  };
  EXPECT_TRUE(is_done({{xml("OK")}}, "", xml("OK")));
  EXPECT_FALSE(is_done({{xml("OK")}}, "", xml("UNKNOWN")));
}

}  // namespace
}  // namespace node::client
