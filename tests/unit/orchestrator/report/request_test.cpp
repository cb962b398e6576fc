// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/request.h"

#include <gmock/gmock.h>

#include "orchestrator/report/logs/why.h"

namespace report {
namespace {

using testing::HasSubstr;

const std::vector<raft::NodeId> kNodes = {{1}, {2}, {3}};

LogRequest good(const LogWords& words) {
  auto request = read_request(words, kNodes);
  EXPECT_TRUE(request) << (request ? "" : request.error());
  return request ? *std::move(request) : LogRequest{};
}
std::string refusal(const LogWords& words) {
  const auto request = read_request(words, kNodes);
  return request ? "accepted" : request.error();
}

TEST(Request, reads_nodes_topics_and_times) {
  const LogRequest request =
      good({.nodes = {"n2"}, .just = {"vote", "term"}, .from = "0.5", .to = "1m30s"});
  EXPECT_EQ(request.filter.nodes, std::set<raft::NodeId>{{2}});
  EXPECT_EQ(request.filter.topics, (std::set<Topic>{Topic::term, Topic::vote}));
  EXPECT_EQ(request.from, std::chrono::milliseconds(500));
  EXPECT_EQ(request.to, std::chrono::seconds(90));
  EXPECT_FALSE(request.filter.messages);
  EXPECT_EQ(good({.ignore = {"disk"}}).filter.topics.size(), topic_names().size() - 1);
}

TEST(Request, shows_messages_if_it_names_them) {
  EXPECT_TRUE(good({.events = {"dropped"}}).filter.messages);
  EXPECT_TRUE(good({.just = {"net"}}).filter.messages);
  EXPECT_FALSE(good({.ignore = {"disk"}}).filter.messages);
}

TEST(Request, reads_the_place_to_show) {
  EXPECT_EQ(good({.around = "nodes/n2.jsonl:723"}).line,
            (evidence::Where{evidence::file_of({2}), 723}));
  EXPECT_EQ(good({.around = "history.jsonl:1"}).line, (evidence::Where{1, 1}));
  EXPECT_EQ(good({.around = "0.893"}).moment, std::chrono::milliseconds(893));
  EXPECT_EQ(good({.around = "role_changed"}).event, "role_changed");
}

TEST(Request, says_why_it_refuses_a_word) {
  EXPECT_EQ(refusal({.nodes = {"n9"}}), "the run has no node 'n9'; its nodes are n1 n2 n3");
  EXPECT_THAT(refusal({.events = {"aplied"}}),
              HasSubstr("no event 'aplied'; did you mean 'applied'?; the events are "));
  EXPECT_THAT(refusal({.just = {"votes"}}),
              HasSubstr("no topic 'votes'; did you mean 'vote'?; the topics are start, timer,"));
  EXPECT_THAT(refusal({.from = "soon"}), HasSubstr("expected a duration such as 250ms"));
  EXPECT_EQ(refusal({.from = "2", .to = "1"}), "--from 2 is after --to 1");
  EXPECT_EQ(refusal({.around = "n2.jsonl:7"}),
            "'n2.jsonl:7' is no event, no time such as 0.893, and no line such as "
            "nodes/n2.jsonl:723");
  EXPECT_THAT(refusal({.grep = "("}), HasSubstr("'(' is not a regular expression: "));
  EXPECT_EQ(refusal({.just = {"vote"}, .ignore = {"vote"}}), "no topic is left to show");
}

TEST(Question, is_about_an_entry_an_election_or_an_operation) {
  EXPECT_EQ(std::get<WhyEntry>(*read_question("n2:17")).index, raft::Index{17});
  EXPECT_EQ(std::get<WhyTerm>(*read_question("term=4")).term, raft::Term{4});
  EXPECT_EQ(std::get<WhyOperation>(*read_question("c3/12")).client, "c3");
  for (const char* text : {"", "n0", "n2:0", "term=", "term=x", "c3/", "/3", "17"}) {
    const auto question = read_question(text);
    ASSERT_FALSE(question) << text;
    EXPECT_THAT(question.error(), HasSubstr("an entry (n2:17)"));
  }
}

}  // namespace
}  // namespace report
