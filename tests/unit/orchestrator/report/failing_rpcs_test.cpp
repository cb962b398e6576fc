// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/why/failing_rpcs.h"

#include <gmock/gmock.h>

namespace report {
namespace {

using testing::HasSubstr;

class FailingRpcsTest : public testing::Test {
 protected:
  void send(std::uint64_t from, const char* to, const char* type, const std::string& body,
            bool is_last = false) {
    evidence::NodeEvent event;
    event.at = now_;
    event.node = {from};
    event.detail = evidence::MessageSent{to, 1, type, body, is_last};
    rpcs_.on_node(event);
  }

  // Ten in a second. An empty reply is none.
  void heartbeats(const std::string& reply, bool are_dropped = false) {
    for (int beat = 0; beat < 10; ++beat) {
      send(1, "n2", "append_entries", "Append {Prev:4}");
      now_ += std::chrono::milliseconds(100);
      if (!reply.empty()) send(2, "n1", "append_entries_reply", reply);
      if (are_dropped) drop();
    }
  }

  void drop() {
    evidence::MessageEvent message;
    message.fate = proxy::Fate::dropped;
    message.src = {1};
    message.dst = {2};
    rpcs_.on_network({{}, now_, "dropped", message});
  }

  void give_up() {
    rpcs_.on_fault({{}, now_, "expectation", evidence::Expectation{}});
    now_ += std::chrono::milliseconds(1);
  }

  std::string text() {
    rpcs_.on_caught_up();
    return rpcs_.text();
  }

  raft::Time now_{};
  FailingRpcs rpcs_;
};

TEST_F(FailingRpcsTest, quotes_the_refusals_before_the_run_gave_up) {
  heartbeats("{Success:true}");
  heartbeats("{Success:false}");
  give_up();
  heartbeats("{Success:true}");
  EXPECT_EQ(text(),
            "  n2 refused append_entries from n1 10 times in a row, over 0.9 s.\n"
            "    last request: Append {Prev:4}\n"
            "    last reply: {Success:false}\n");
}

TEST_F(FailingRpcsTest, forgets_refusals_that_have_ended) {
  heartbeats("{Success:false}");
  heartbeats("{Success:true}");
  give_up();
  EXPECT_EQ(text(), "");
}

TEST_F(FailingRpcsTest, names_requests_without_a_reply) {
  heartbeats("{Success:true}");
  heartbeats("");
  heartbeats("");
  give_up();
  EXPECT_THAT(text(), HasSubstr("n2 has not answered append_entries from n1 for 2.0 s (20 req"));
}

TEST_F(FailingRpcsTest, does_not_blame_a_node_for_the_network) {
  heartbeats("", true);
  heartbeats("", true);
  give_up();
  EXPECT_EQ(text(), "");
}

TEST_F(FailingRpcsTest, does_not_take_a_reply_of_another_name_for_silence) {
  heartbeats("");
  heartbeats("");
  send(2, "n1", "ack", "{}");
  give_up();
  EXPECT_EQ(text(), "");
}

TEST_F(FailingRpcsTest, says_nothing_if_the_log_lacks_messages) {
  send(2, "n1", "request_vote", "Vote", /*is_last=*/true);
  now_ += std::chrono::milliseconds(1);
  heartbeats("");
  heartbeats("");
  give_up();
  EXPECT_EQ(text(), "");
}

TEST_F(FailingRpcsTest, says_nothing_unless_the_run_has_waited_in_vain) {
  heartbeats("{Success:false}");
  EXPECT_EQ(text(), "");
}

}  // namespace
}  // namespace report
