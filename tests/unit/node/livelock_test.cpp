// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/livelock.h"

#include <functional>

#include <gtest/gtest.h>

#include "node/protocol/rpc_texts.h"

namespace node {
namespace {

using namespace std::chrono_literals;

// A node that sends a further request for each reply.
struct Retries {
  unsigned loops = 1;
  raft::Duration round_trip = 200us;
  bool has_ids = true;
  bool has_payload = true;
  bool refuses = false;
  // Of the request and of its reply, by the number of the round trip.
  std::function<std::size_t(std::size_t)> request = [](std::size_t) { return 7U; };
  std::function<std::size_t(std::size_t)> reply = [](std::size_t) { return 8U; };

  std::optional<Livelock::Found> run(std::size_t requests = 150'000) const {
    Livelock livelock;
    for (std::uint64_t id = 0; id < requests; ++id) {
      const auto named = [this](std::uint64_t one) {
        return has_ids ? std::optional(one) : std::nullopt;
      };
      const std::size_t round = id / loops;
      const raft::Time now = round_trip * static_cast<std::int64_t>(round);
      if (round > 0) livelock.on_reply({named(id - loops), reply(round - 1), refuses}, now);
      if (auto found = livelock.on_request({named(id), request(round), has_payload})) return found;
    }
    return std::nullopt;
  }
};

TEST(Livelock, is_the_same_request_after_the_same_answer) {
  for (const bool has_ids : {true, false}) {
    const auto found = Retries{.has_ids = has_ids}.run();
    ASSERT_TRUE(found);
    EXPECT_EQ(found->repeats, 20'000U);
    EXPECT_EQ(std::chrono::round<std::chrono::seconds>(found->lasted), 4s);
  }
}

TEST(Livelock, is_found_while_new_commands_change_the_request) {
  EXPECT_TRUE(Retries{.request = [](std::size_t round) { return round / 50; }}.run());
}

TEST(Livelock, may_alternate_between_two_requests) {
  const auto in_turn = [](std::size_t round) { return round % 2 + 1; };
  EXPECT_TRUE((Retries{.request = in_turn, .reply = in_turn}.run()));
}

TEST(Livelock, of_many_loops_is_found_before_much_time_has_passed) {
  const auto found = Retries{.loops = 1000}.run();
  ASSERT_TRUE(found);
  EXPECT_LT(found->lasted, 50ms);
}

TEST(Livelock, is_not_a_leader_that_backs_up_entry_by_entry) {
  for (const unsigned loops : {1U, 5000U}) {
    for (const raft::Duration round_trip : {0us, 200us}) {
      const Retries retries{.loops = loops,
                            .round_trip = round_trip,
                            .refuses = true,
                            .request = [](std::size_t round) { return round; }};
      EXPECT_FALSE(retries.run());
    }
  }
}

TEST(Livelock, is_not_a_burst_of_equal_requests) {
  EXPECT_FALSE(Retries{.loops = 50'000}.run());
}

TEST(Livelock, is_not_a_request_whose_answer_changes) {
  EXPECT_FALSE(Retries{.reply = [](std::size_t round) { return round / 3; }}.run());
}

TEST(Livelock, is_not_a_stream_of_heartbeats_unless_they_are_refused) {
  EXPECT_FALSE(Retries{.has_payload = false}.run());
  EXPECT_FALSE((Retries{.round_trip = 0us, .has_payload = false}.run()));
  EXPECT_TRUE((Retries{.has_payload = false, .refuses = true}.run()));
}

TEST(Livelock, is_not_a_retry_on_a_timer) {
  EXPECT_FALSE((Retries{.round_trip = 1ms, .refuses = true}.run()));
}

TEST(Livelock, is_not_a_short_wait_on_a_fast_network) {
  EXPECT_FALSE((Retries{.round_trip = 2us, .refuses = true}.run(50'000)));
}

TEST(Livelock, is_not_a_retry_of_lost_requests) {
  Livelock livelock;
  for (std::uint64_t id = 0; id < 150'000; ++id) {
    ASSERT_FALSE(livelock.on_request({id, 7, true}));
    if (id < 100) livelock.on_reply({id, 8, true}, {});
  }
}

TEST(Refusal, shows_in_a_field_with_a_usual_name) {
  EXPECT_TRUE(shows_refusal("AppendEntries returns {Term:1 Success:false Retry:1}"));
  EXPECT_TRUE(shows_refusal(R"({"old":false,"vote_granted":false})"));
  EXPECT_FALSE(shows_refusal("AppendEntries returns {Success:true Conflict:false}"));
  EXPECT_FALSE(shows_refusal("{Took:false}"));
}

}  // namespace
}  // namespace node
