// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/clients/client.h"

#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace run {
namespace {

using Phase = evidence::Operation::Phase;
using node::ClientError;
using raft::NodeId;
using raft::Time;

constexpr raft::Duration kTimeout{500'000};
constexpr raft::Duration kGiveUp{5'000'000};

class ClientTest : public testing::Test {
 protected:
  void invoke() {
    client_.invoke({.kind = node::OpKind::put, .key = "k1", .value = "v", .expected = {}}, now_,
                   out_);
  }

  // The receiver of the last request.
  NodeId asked() const { return out_.requests.back().to; }
  std::size_t attempts() const { return out_.requests.size(); }
  const evidence::Operation& last() const { return out_.history.back(); }

  static node::ClientReply error(ClientError detail, NodeId leader = {},
                                 std::uint64_t request = 1) {
    return {.client = "c1",
            .request = request,
            .outcome = detail,
            .log_index = {},
            .term = {2},
            .leader = leader};
  }
  static node::ClientReply ok(std::uint64_t request = 1) {
    return {.client = "c1",
            .request = request,
            .outcome = node::OpResult{"seen", true},
            .log_index = {7},
            .term = {2},
            .leader = {}};
  }
  void reply(NodeId from, const node::ClientReply& reply) {
    client_.on_reply(from, reply, now_, out_);
  }
  void wake() {
    ASSERT_TRUE(client_.wake_at());
    now_ = *client_.wake_at();
    client_.on_wake(now_, out_);
  }
  NodeId other(NodeId node) const { return {node.value % 3 + 1}; }
  // No node answers until the client gives up.
  void stay_silent() {
    while (!client_.idle())
      wake();
  }

  Client client_{
      {.name = "c1", .nodes = 3, .request_timeout = kTimeout, .give_up_after = kGiveUp, .seed = 7}};
  ClientOutput out_;
  Time now_{1'000'000};
};

TEST_F(ClientTest, the_next_operation_avoids_the_node_that_did_not_answer) {
  for (std::uint64_t hops = 0; hops < 3; ++hops) {
    client_ =
        Client({.name = "c1", .nodes = 3, .request_timeout = kTimeout, .give_up_after = kTimeout});
    invoke();
    const NodeId dead{(asked().value - 1 + hops) % 3 + 1};
    if (hops > 0) reply(asked(), error(ClientError::not_leader, dead));
    ASSERT_EQ(asked(), dead);
    stay_silent();
    invoke();
    EXPECT_NE(asked(), dead);
  }
}

TEST_F(ClientTest, a_large_value_that_a_server_rejects_gets_few_copies) {
  client_ = Client({.name = "c1",
                    .nodes = 3,
                    .request_timeout = kTimeout,
                    .give_up_after = kGiveUp,
                    .seed = 7,
                    .sessions = false});
  client_.invoke({node::OpKind::put, "k1", std::string(500'000, 'v'), {}}, now_, out_,
                 {.session = false});
  while (!client_.idle() && attempts() < 20) {
    reply(asked(), error(ClientError::indefinite, {}, client_.request()));
    wake();
  }
  EXPECT_TRUE(client_.idle());
  EXPECT_GT(client_.request(), 5U);
}

// The network may have repeated the request: the copy can take effect after the refusal.
TEST_F(ClientTest, behind_a_proxy_no_operation_is_certain_to_fail) {
  for (const bool through_proxy : {false, true}) {
    client_ = Client({.name = "c1",
                      .nodes = 3,
                      .request_timeout = kTimeout,
                      .give_up_after = kGiveUp,
                      .through_proxy = through_proxy,
                      .seed = 7});
    invoke();
    EXPECT_EQ(out_.requests.back().through_proxy, through_proxy);
    reply(asked(), error(ClientError::not_leader));
    client_.give_up(now_, out_);
    EXPECT_EQ(last().phase, through_proxy ? Phase::info : Phase::fail);
  }
}

TEST_F(ClientTest, an_operation_without_an_answer_names_the_receiver_of_its_last_attempt) {
  for (const bool sessions : {false, true}) {
    client_ = Client({.name = "c1", .nodes = 3, .seed = 7, .sessions = sessions});
    invoke();
    EXPECT_EQ(last().node, asked());
    stay_silent();
    EXPECT_EQ(last().phase, Phase::info);
    EXPECT_EQ(last().node, asked());
  }
}

TEST_F(ClientTest, an_operation_is_ok_only_after_a_successful_reply) {
  invoke();
  EXPECT_EQ(out_.history.size(), 1u);
  EXPECT_EQ(last().phase, Phase::invoke);
  EXPECT_EQ(out_.requests.back().request.request, 1u);
  const NodeId leader = asked();
  now_ += raft::Duration(3'000);
  reply(leader, ok());
  EXPECT_TRUE(client_.idle());
  EXPECT_FALSE(client_.wake_at());
  EXPECT_EQ(last().phase, Phase::ok);
  EXPECT_EQ(last().at, now_);
  EXPECT_EQ(last().value, "seen");
  EXPECT_EQ(last().log_index, raft::Index{7});
  EXPECT_EQ(last().node, leader);
}

TEST_F(ClientTest, sends_the_next_request_to_the_node_that_answered) {
  invoke();
  const NodeId leader = other(asked());
  reply(asked(), error(ClientError::not_leader, leader));
  reply(leader, ok());
  invoke();
  EXPECT_EQ(asked(), leader);
  EXPECT_EQ(out_.requests.back().request.request, 2u);
}

TEST_F(ClientTest, follows_a_redirect_at_once_with_the_same_request_number) {
  invoke();
  const NodeId hint = other(asked());
  reply(asked(), error(ClientError::not_leader, hint));
  EXPECT_EQ(attempts(), 2u);
  EXPECT_EQ(asked(), hint);
  EXPECT_EQ(out_.requests.back().request.request, 1u);
}

TEST_F(ClientTest, backs_off_while_no_node_leads) {
  invoke();
  for (std::size_t i = 1; i <= 5; ++i) {
    const NodeId before = asked();
    reply(before, error(ClientError::not_leader));
    EXPECT_EQ(attempts(), i) << "no attempt before the pause ends";
    EXPECT_GT(*client_.wake_at(), now_);
    wake();
    EXPECT_EQ(attempts(), i + 1);
    EXPECT_EQ(asked(), other(before));
  }
}

TEST_F(ClientTest, backs_off_when_redirects_form_a_cycle) {
  invoke();
  for (int i = 0; i < 100; ++i)
    reply(asked(), error(ClientError::not_leader, other(asked())));
  EXPECT_LE(attempts(), 4u);
  EXPECT_GT(*client_.wake_at(), now_);
}

TEST_F(ClientTest, leaves_two_nodes_that_redirect_to_each_other) {
  invoke();
  const NodeId first = asked();
  const NodeId second = other(first);
  std::size_t of_the_third = 0;
  for (int i = 0; i < 12; ++i) {
    if (asked() == other(second)) ++of_the_third;
    reply(asked(), error(ClientError::not_leader, asked() == first ? second : NodeId{}));
    if (*client_.wake_at() > now_) wake();
  }
  EXPECT_GE(of_the_third, 3u);
}

TEST_F(ClientTest, tries_another_node_after_a_timeout) {
  invoke();
  const NodeId silent = asked();
  EXPECT_EQ(*client_.wake_at(), now_ + kTimeout);
  wake();
  EXPECT_EQ(asked(), other(silent));
  EXPECT_EQ(out_.requests.back().request.request, 1u);
  EXPECT_EQ(out_.history.size(), 1u) << "a retry starts no new operation";
}

TEST_F(ClientTest, an_operation_fails_if_no_attempt_took_effect) {
  invoke();
  while (!client_.idle()) {
    reply(asked(), error(ClientError::not_leader));
    wake();
  }
  EXPECT_EQ(last().phase, Phase::fail);
  EXPECT_EQ(last().at, Time(1'000'000) + kGiveUp);
  EXPECT_EQ(last().error, ClientError::not_leader);
}

TEST_F(ClientTest, an_operation_is_info_if_an_attempt_was_not_answered) {
  invoke();
  wake();  // the first one times out
  while (!client_.idle()) {
    reply(asked(), error(ClientError::not_leader));
    wake();
  }
  EXPECT_EQ(last().phase, Phase::info);
}

TEST_F(ClientTest, a_late_refusal_settles_an_attempt_that_timed_out) {
  invoke();
  const NodeId first = asked();
  wake();
  reply(first, error(ClientError::overloaded));
  reply(asked(), error(ClientError::not_leader));
  client_.give_up(now_, out_);
  EXPECT_EQ(last().phase, Phase::fail);
}

TEST_F(ClientTest, retries_a_busy_leader) {
  for (ClientError busy : {ClientError::transferring, ClientError::overloaded}) {
    invoke();
    const NodeId leader = asked();
    const std::uint64_t request = client_.request();
    reply(leader, error(busy, {}, request));
    EXPECT_GT(*client_.wake_at(), now_) << "not at once";
    wake();
    EXPECT_EQ(asked(), leader);
    EXPECT_EQ(out_.requests.back().request.request, request);
    reply(leader, error(busy, {}, request));
    client_.give_up(now_, out_);
    EXPECT_EQ(last().phase, Phase::fail) << "no attempt had an effect";
    EXPECT_EQ(last().error, busy);
  }
}

TEST_F(ClientTest, tries_another_node_after_an_unconfirmed_read) {
  invoke();
  const NodeId first = asked();
  reply(first, error(ClientError::unconfirmed));
  EXPECT_EQ(attempts(), 1u);
  wake();
  EXPECT_EQ(asked(), other(first));
}

TEST_F(ClientTest, sends_the_log_index_it_knew_at_the_first_attempt) {
  invoke();
  EXPECT_EQ(out_.requests.back().request.since, raft::Index{0});
  reply(asked(), ok());  // at index 7
  invoke();
  EXPECT_EQ(out_.requests.back().request.since, raft::Index{7});
  wake();  // the first attempt times out
  node::ClientReply late = ok(1);
  late.log_index = {20};
  reply(asked(), late);
  wake();
  EXPECT_EQ(out_.requests.back().request.since, raft::Index{7}) << "a retry keeps `since`";
  reply(asked(), ok(2));
  invoke();
  EXPECT_EQ(out_.requests.back().request.since, raft::Index{20});
}

TEST_F(ClientTest, raises_since_after_its_session_expired) {
  invoke();
  node::ClientReply expired = error(ClientError::expired);
  expired.log_index = {30};
  reply(asked(), expired);
  EXPECT_EQ(attempts(), 2u);
  EXPECT_EQ(out_.requests.back().request.request, 1u);
  EXPECT_EQ(out_.requests.back().request.since, raft::Index{30});
  reply(asked(), ok());
  EXPECT_EQ(last().phase, Phase::ok);
}

TEST_F(ClientTest, does_not_raise_since_while_an_attempt_is_pending) {
  invoke();
  wake();  // the first attempt times out
  node::ClientReply expired = error(ClientError::expired);
  expired.log_index = {30};
  reply(asked(), expired);
  EXPECT_EQ(last().phase, Phase::info);
  EXPECT_EQ(attempts(), 2u);
  invoke();
  EXPECT_EQ(out_.requests.back().request.since, raft::Index{30});
}

class SpreadReadsTest : public ClientTest {
 protected:
  SpreadReadsTest() {
    client_ = Client({.name = "c1", .nodes = 3, .reads_from_any = true, .seed = 7});
  }
  void get() {
    client_.invoke({.kind = node::OpKind::get, .key = "k1", .value = {}, .expected = {}}, now_,
                   out_);
  }
};

TEST_F(SpreadReadsTest, reads_go_to_random_nodes_and_writes_to_the_leader) {
  invoke();
  reply(asked(), error(ClientError::not_leader, NodeId{2}));
  reply(NodeId{2}, ok(1));
  std::set<NodeId> read_from;
  for (std::uint64_t request = 2; request < 60; request += 2) {
    get();
    read_from.insert(asked());
    reply(asked(), ok(request));
    invoke();
    EXPECT_EQ(asked(), NodeId{2});
    reply(NodeId{2}, ok(request + 1));
  }
  EXPECT_EQ(read_from.size(), 3u);
}

TEST_F(SpreadReadsTest, a_failed_read_goes_to_another_node) {
  std::set<NodeId> asked_next;
  get();
  const NodeId first = asked();
  for (int i = 0; i < 20; ++i) {
    reply(asked(), error(ClientError::unconfirmed));
    wake();
    asked_next.insert(asked());
  }
  EXPECT_EQ(asked_next.size(), 3u) << "random nodes, first n" << first.value;
}

TEST_F(ClientTest, a_truncated_attempt_may_still_commit_elsewhere) {
  invoke();
  reply(asked(), error(ClientError::truncated));
  client_.give_up(now_, out_);
  EXPECT_EQ(last().phase, Phase::info);
  EXPECT_EQ(last().error, ClientError::truncated);
}

TEST_F(ClientTest, accepts_a_reply_to_an_earlier_attempt) {
  invoke();
  const NodeId first = asked();
  wake();
  ASSERT_NE(asked(), first);
  reply(first, ok());
  EXPECT_EQ(last().phase, Phase::ok);
  EXPECT_EQ(last().node, first);
}

TEST_F(ClientTest, an_operation_is_info_if_no_node_answers) {
  invoke();
  stay_silent();
  EXPECT_EQ(last().phase, Phase::info);
  EXPECT_EQ(now_, Time(1'000'000) + kGiveUp);
  EXPECT_EQ(attempts(), 10u);
}

TEST(PatientClient, does_not_flood_a_server_that_refuses_it) {
  Client client({.name = "c1", .request_timeout = std::chrono::seconds(5), .sessions = false});
  ClientOutput out;
  raft::Time now{};
  for (client.invoke({}, now, out); !client.idle(); client.on_wake(now, out)) {
    client.on_reply({1}, {"c1", 1, ClientError::not_leader, {}, {}, {}}, now, out);
    now = client.wake_at().value();
  }
  EXPECT_GT(out.requests.size(), 10U);
  EXPECT_LT(out.requests.size(), 30U);
}

TEST_F(ClientTest, an_operation_fails_at_once_if_it_is_malformed) {
  invoke();
  reply(asked(), error(ClientError::malformed));
  EXPECT_TRUE(client_.idle());
  EXPECT_EQ(last().phase, Phase::fail);
}

TEST_F(ClientTest, ignores_replies_to_earlier_operations) {
  invoke();
  const NodeId first = asked();
  stay_silent();
  invoke();
  const std::size_t before = out_.history.size();
  reply(first, ok(1));
  reply(first, error(ClientError::not_leader, {}, 1));
  EXPECT_FALSE(client_.idle());
  EXPECT_EQ(out_.history.size(), before);
  reply(first, ok(2));
  EXPECT_EQ(last().request, 2u);
}

TEST_F(ClientTest, does_nothing_after_the_operation_ended) {
  invoke();
  const NodeId leader = asked();
  reply(leader, ok());
  const std::size_t before = out_.history.size();
  reply(leader, ok());
  client_.give_up(now_, out_);
  client_.on_wake(now_ + kGiveUp, out_);
  EXPECT_EQ(out_.history.size(), before);
  EXPECT_EQ(attempts(), 1u);
}

}  // namespace
}  // namespace run
