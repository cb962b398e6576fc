// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/drivers/driver_protocol.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace node {
namespace {

using testing::HasSubstr;

class DriverProtocolTest : public testing::Test {
 protected:
  static std::string reply_line(int id, std::string_view fields) {
    return fmt::format(R"({{"body":{{"in_reply_to":{},{}}}}})", id, fields);
  }
  DriverReply reply(int id, std::string_view fields) {
    auto read = protocol_.read(reply_line(id, fields));
    if (!read) throw std::runtime_error(read.error());
    return *read;
  }
  std::string refusal(std::string_view line) {
    const auto read = protocol_.read(line);
    return read ? "" : read.error();
  }

  DriverProtocol protocol_{raft::NodeId{2}, 2};
};

TEST_F(DriverProtocolTest, WritesTheRequests) {
  EXPECT_EQ(protocol_.init(),
            R"({"body":{"address":"10.77.0.2","addresses":{"n1":"10.77.0.1","n2":"10.77.0.2"},)"
            R"("msg_id":1,"node_id":"n2","node_ids":["n1","n2"],"type":"init"},)"
            R"("dest":"n2","src":"c0"})");
  EXPECT_EQ(protocol_.request({"c1", 7, {OpKind::cas, "k1", "5", ""}}),
            R"({"body":{"from":null,"key":"k1","msg_id":2,"to":"5","type":"cas"},)"
            R"("dest":"n2","src":"c1"})");
  EXPECT_THAT(protocol_.change_members({4, {{1}}, {}, {{2}}}),
              HasSubstr(R"({"learners":[],"msg_id":3,"remove":["n2"],"type":"change_members",)"
                        R"("voters":["n1"]})"));
  EXPECT_THAT(protocol_.transfer({5, {1}}),
              HasSubstr(R"({"msg_id":4,"to":"n1","type":"transfer"})"));
}

TEST_F(DriverProtocolTest, MatchesRepliesInAnyOrderAndOnlyOnce) {
  protocol_.request({"c1", 7, {OpKind::get, "k", "", ""}});
  protocol_.request({"c2", 7, {OpKind::cas, "k", "b", "a"}});
  const auto second = std::get<ClientReply>(reply(2, R"("type":"cas_ok")").content);
  EXPECT_EQ(second.client, "c2");
  EXPECT_TRUE(std::get<OpResult>(second.outcome).swapped);
  const auto first = std::get<ClientReply>(reply(1, R"("type":"read_ok","value":"a")").content);
  EXPECT_EQ(first.request, 7U);
  EXPECT_EQ(std::get<OpResult>(first.outcome).value, "a");
  EXPECT_THAT(refusal(reply_line(2, R"("type":"cas_ok")")), HasSubstr("for the second time"));
}

TEST_F(DriverProtocolTest, AnUnframedReplyCountsUnlessAProcessWasEnding) {
  const auto has_result = [this](int id, std::string_view more = R"(,"squall_unframed":true)") {
    const DriverReply read = reply(id, R"("type":"read_ok","value":null)" + std::string(more));
    return std::holds_alternative<OpResult>(std::get<ClientReply>(read.content).outcome);
  };
  const auto ask = [this] { protocol_.request({"c1", 7, {OpKind::get, "k", "", ""}}); };
  ask();
  ask();
  ask();
  EXPECT_TRUE(has_result(1));
  protocol_.set_process_ending(true);
  ask();
  EXPECT_FALSE(has_result(2));
  EXPECT_TRUE(has_result(3, ""));
  protocol_.set_process_ending(false);
  ask();
  EXPECT_FALSE(has_result(4));
  EXPECT_TRUE(has_result(5));
}

TEST_F(DriverProtocolTest, PassesOnTheFieldsOfAWorkload) {
  EXPECT_THAT(
      protocol_.request({"c1", 1, {OpKind::acquire, "l1", R"({"owner":"o","ttl_ms":9})", ""}}),
      HasSubstr(R"({"key":"l1","msg_id":1,"owner":"o","ttl_ms":9,"type":"acquire"})"));
  const auto granted =
      std::get<ClientReply>(reply(1, R"("type":"acquire_ok","token":4,"mood":"fine")").content);
  EXPECT_EQ(std::get<OpResult>(granted.outcome).value, R"({"token":4})");
}

TEST_F(DriverProtocolTest, RefusesAReplyThatAWorkloadCannotJudge) {
  const std::string txn = R"({"txn":[["r","t1",null]]})";
  const std::vector<std::tuple<OpKind, std::string, std::string, std::string>> cases = {
      {OpKind::acquire, "{}", R"("type":"acquire_ok","token":"4")", "'token' to be a whole number"},
      {OpKind::acquire, "{}", R"("type":"acquire_ok","token":18446744073709551615)", "'token'"},
      {OpKind::read_set, "{}", R"("type":"read_set_ok","elements":[1])", "a list of strings"},
      {OpKind::watch, "{}", R"("type":"watch_ok","events":[{"revision":0,"value":"a"}])",
       "'revision'"},
      {OpKind::watch, "{}", R"("type":"watch_ok","events":[7])", "'revision'"},
      {OpKind::txn, txn, R"("type":"txn_ok","txn":[["r","t2",[]]])", "other steps"},
      {OpKind::txn, txn, R"("type":"txn_ok","txn":[["r","t1","a"]])", "'txn' to be a list of"},
  };
  int id = 0;
  for (const auto& [kind, asked, answer, complaint] : cases) {
    protocol_.request({"c1", 1, {kind, "k", asked, ""}});
    EXPECT_THAT(refusal(reply_line(++id, answer)), HasSubstr(complaint));
  }
}

TEST_F(DriverProtocolTest, EndsAnAbortedTransactionWithoutARetry) {
  protocol_.request({"c1", 1, {OpKind::txn, "t1", R"({"txn":[["append","t1","a"]]})", ""}});
  const auto aborted = std::get<ClientReply>(reply(1, R"("type":"error","code":30)").content);
  EXPECT_EQ(std::get<ClientError>(aborted.outcome), ClientError::mismatch);
}

TEST_F(DriverProtocolTest, NamesTheOperationOfAnError) {
  protocol_.request({"c2", 17, {OpKind::put, "k3", "a", ""}});
  EXPECT_EQ(reply(1, R"("type":"error","code":13,"text":"timeout")").error,
            "write of k3 (c2/17) failed with code 13: timeout");
}

TEST_F(DriverProtocolTest, TakesEveryUnknownErrorAsIndefinite) {
  const std::pair<const char*, ClientError> cases[] = {
      {"11", ClientError::not_leader},         {"22", ClientError::mismatch},
      {"0", ClientError::indefinite},          {"13", ClientError::indefinite},
      {"4294967307", ClientError::indefinite}, {"\"11\"", ClientError::indefinite}};
  int id = 0;
  for (const auto& [code, expected] : cases) {
    protocol_.request({"c1", 1, {OpKind::cas, "k", "b", "a"}});
    const DriverReply got =
        reply(++id, fmt::format(R"("type":"error","code":{},"text":"why")", code));
    EXPECT_EQ(std::get<ClientError>(std::get<ClientReply>(got.content).outcome), expected) << code;
    EXPECT_EQ(got.error.ends_with(": why"), expected != ClientError::mismatch) << code;
  }
}

TEST_F(DriverProtocolTest, MapsTheErrorsOfControls) {
  using Refusal = raft::Proposal::Refusal;
  int id = 0;
  for (const auto& [code, expected] :
       {std::pair{21, Refusal::no_change}, {12, Refusal::invalid}, {0, Refusal::not_leader}}) {
    protocol_.transfer({9, {1}});
    const auto answer =
        std::get<Answer>(reply(++id, fmt::format(R"("type":"error","code":{})", code)).content);
    EXPECT_EQ(answer.id, 9U);
    EXPECT_EQ(answer.refusal, expected);
  }
}

TEST_F(DriverProtocolTest, ReadsOnlyTheNewestStatus) {
  protocol_.status();
  protocol_.status();
  EXPECT_EQ(reply(1, R"("type":"status_ok","leader":"n2")").content.index(), 0U);
  const auto status = std::get<DriverStatus>(
      reply(2, R"("type":"status_ok","leader":"n1","term":3,"voters":["n2","n1"])").content);
  EXPECT_EQ(status.leader, raft::NodeId{1});
  EXPECT_EQ(status.term, raft::Term{3});
  EXPECT_EQ(status.configuration, (raft::Configuration{{{1}, {2}}, {}, {}}));
}

TEST_F(DriverProtocolTest, RefusesGarbage) {
  for (int i = 0; i < 3; ++i)
    protocol_.request({"c1", 1, {OpKind::get, "k", "", ""}});
  protocol_.status();
  EXPECT_THAT(refusal("connecting..."), HasSubstr("logs belong on stderr"));
  EXPECT_THAT(refusal(R"({"type":"read_ok"})"), HasSubstr("'body' not found"));
  EXPECT_THAT(refusal(reply_line(9, R"("type":"read_ok")")), HasSubstr("never sent"));
  EXPECT_THAT(refusal(reply_line(1, R"("type":"write_ok")")), HasSubstr("neither read_ok"));
  EXPECT_THAT(refusal(reply_line(2, R"("type":"read_ok")")), HasSubstr("'value' not found"));
  EXPECT_THAT(refusal(reply_line(3, R"("type":"read_ok","value":5)")), HasSubstr("must be string"));
  EXPECT_THAT(refusal(reply_line(4, R"("type":"status_ok","leader":"n3")")), HasSubstr("n1 to n2"));
}

TEST_F(DriverProtocolTest, LeavesAbandonedOperationsOpen) {
  protocol_.status();
  protocol_.request({"c1", 7, {OpKind::put, "k", "v", ""}});
  const std::vector<FromNode> answers = protocol_.abandon();
  ASSERT_EQ(answers.size(), 1U);
  EXPECT_EQ(std::get<ClientError>(std::get<ClientReply>(answers[0]).outcome),
            ClientError::indefinite);
  EXPECT_TRUE(protocol_.abandon().empty());
}

}  // namespace
}  // namespace node
