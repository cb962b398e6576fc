// SPDX-License-Identifier: Apache-2.0
#include "proxy/traffic.h"

#include <chrono>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace proxy {
namespace {

using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr std::uint64_t kFrameBytes = 100;

class TrafficTest : public testing::Test {
 protected:
  TrafficTest() {
    for (std::uint32_t node = 1; node <= 3; ++node)
      must(NodeUp{Address{node}, Incarnation{1}}, Time(0));
  }

  void must(const Change& change, Time now) { ASSERT_TRUE(traffic_.apply(change, now)); }

  // Sends a message from n1 to n2. Its text arrives at once, or with a later call of arrivals().
  std::vector<std::string> send(std::string text, Time now) {
    const Envelope envelope = {.type = MessageType::append_entries,
                               .kind = MessageKind::request,
                               .src = Address{1},
                               .src_incarnation = Incarnation{1},
                               .dst = Address{2},
                               .id = ++sent_};
    const auto flight = traffic_.enter(envelope, kFrameBytes, now, [&] { return text; });
    if (!flight) return {};
    network_.delivered(*flight);
    return {text};
  }
  std::vector<std::string> arrivals(Time now) {
    std::vector<std::string> texts;
    traffic_.advance(now, 1000, [&](const Flight& flight, std::string text, Time) {
      network_.delivered(flight);
      texts.push_back(flight.copy == 0 ? text : text + " again");
    });
    return texts;
  }
  std::uint64_t dropped(DropReason reason) const {
    return network_.sums().total().dropped[static_cast<std::size_t>(reason)].messages;
  }

  NetworkLog log_{{}};
  Network network_{{.seed = 1, .nodes = 3}, log_};
  Traffic<std::string> traffic_{network_, {.messages = 5, .bytes = 5 * kFrameBytes}};
  std::uint64_t sent_ = 0;
};

TEST_F(TrafficTest, a_message_without_a_fault_passes_at_once) {
  EXPECT_THAT(send("a", Time(5)), ElementsAre("a"));
  EXPECT_EQ(traffic_.next_due(), std::nullopt);
}

TEST_F(TrafficTest, a_delayed_message_arrives_when_it_is_due) {
  must(AddRule{{"slow", {}, Delay{milliseconds(10)}}}, Time(0));
  EXPECT_THAT(send("a", Time(0)), IsEmpty());
  EXPECT_EQ(traffic_.next_due(), milliseconds(10));
  EXPECT_THAT(arrivals(milliseconds(9)), IsEmpty());
  EXPECT_THAT(arrivals(milliseconds(10)), ElementsAre("a"));
}

TEST_F(TrafficTest, a_copy_follows_the_message) {
  must(AddRule{{"twice", {}, Duplicate{.percent = 100, .latency = milliseconds(3)}}}, Time(0));
  EXPECT_THAT(send("a", Time(0)), ElementsAre("a"));
  EXPECT_THAT(arrivals(milliseconds(2)), IsEmpty());
  EXPECT_THAT(arrivals(milliseconds(3)), ElementsAre("a again"));
  const Outcomes total = network_.sums().total();
  EXPECT_EQ(total.sent.messages, 1U);
  EXPECT_EQ(total.duplicated.messages, 1U);
  EXPECT_EQ(total.delivered.messages, 2U);
  EXPECT_TRUE(total.balanced());
}

class HoldTest : public TrafficTest {
 protected:
  HoldTest() {
    must(AddRule{{"held", {}, Hold{}}}, Time(0));
    for (const char* text : {"a", "b", "c", "d"})
      EXPECT_THAT(send(text, Time(0)), IsEmpty());
    EXPECT_EQ(traffic_.next_due(), std::nullopt);
  }
};

TEST_F(HoldTest, a_release_lets_messages_go_in_its_order) {
  EXPECT_EQ(traffic_.sums().rules, (std::vector<RuleSum>{{"held", 4, 4, 4}}));
  must(Release{"held", {3, 1, 1, 9, 0}}, Time(7));
  EXPECT_THAT(arrivals(Time(7)), ElementsAre("c", "a"));
  EXPECT_EQ(traffic_.sums().rules.at(0).held, 2U);
  must(Release{"held", {2}}, Time(8));
  EXPECT_THAT(arrivals(Time(8)), ElementsAre("d"));
  must(Release{"held"}, Time(9));
  EXPECT_THAT(arrivals(Time(9)), ElementsAre("b"));
  must(Release{"held"}, Time(10));
  EXPECT_THAT(arrivals(Time(10)), IsEmpty());
}

TEST_F(HoldTest, the_end_of_the_fault_releases_the_rest) {
  must(Release{"held", {2}}, Time(7));
  must(RemoveRule{"held"}, Time(8));
  EXPECT_THAT(arrivals(Time(8)), ElementsAre("b", "a", "c", "d"));
}

TEST_F(HoldTest, a_second_rule_keeps_its_messages_when_the_first_ends) {
  must(AddRule{{"also", {}, Hold{}}}, Time(1));
  EXPECT_THAT(send("of both", Time(1)), IsEmpty());
  must(RemoveRule{"held"}, Time(2));
  EXPECT_THAT(arrivals(Time(2)), ElementsAre("a", "b", "c", "d"));
  must(RemoveRule{"also"}, Time(3));
  EXPECT_THAT(arrivals(Time(3)), ElementsAre("of both"));
}

TEST_F(HoldTest, healing_releases_all_messages) {
  must(HealAll{}, Time(8));
  EXPECT_THAT(arrivals(Time(8)), ElementsAre("a", "b", "c", "d"));
}

TEST_F(HoldTest, a_released_message_may_have_expired) {
  must(NodeDown{Address{1}}, Time(1));
  must(Release{"held"}, Time(2));
  EXPECT_THAT(arrivals(Time(2)), IsEmpty());
  EXPECT_EQ(dropped(DropReason::stale_incarnation), 4U);
}

TEST_F(HoldTest, other_delays_pass_while_a_message_is_held) {
  must(AddRule{{"slow", {}, Delay{milliseconds(10)}}}, Time(0));
  EXPECT_THAT(send("late", Time(0)), IsEmpty());
  must(Release{"held", {5}}, milliseconds(4));
  EXPECT_THAT(arrivals(milliseconds(9)), IsEmpty());
  EXPECT_THAT(arrivals(milliseconds(10)), ElementsAre("late"));
}

TEST_F(HoldTest, held_messages_count_towards_the_limits) {
  must(AddRule{{"slow", {}, Delay{milliseconds(10)}}}, Time(0));
  send("fits", Time(0));
  EXPECT_EQ(dropped(DropReason::queue_full), 0U);
  send("one too many", Time(0));
  EXPECT_EQ(dropped(DropReason::queue_full), 1U);
  must(Release{"held", {1}}, Time(1));
  EXPECT_THAT(arrivals(Time(1)), ElementsAre("a"));
  send("fits again", Time(1));
  EXPECT_EQ(dropped(DropReason::queue_full), 1U);
}

TEST_F(TrafficTest, the_bytes_that_wait_are_limited) {
  Traffic<int> small(network_, {.messages = 10, .bytes = 150});
  must(AddRule{{"slow", {}, Delay{milliseconds(10)}}}, Time(0));
  const auto enter = [&](std::uint64_t bytes) {
    const Envelope envelope = {
        .src = Address{1}, .src_incarnation = Incarnation{1}, .dst = Address{2}, .id = ++sent_};
    small.enter(envelope, bytes, Time(0), [] { return 0; });
  };
  enter(100);
  enter(51);
  EXPECT_EQ(dropped(DropReason::queue_full), 1U);
  enter(50);
  EXPECT_EQ(dropped(DropReason::queue_full), 1U);
}

TEST_F(HoldTest, shutting_down_drops_what_is_under_way) {
  traffic_.shut_down(Time(3));
  EXPECT_EQ(dropped(DropReason::shutdown), 4U);
  EXPECT_EQ(network_.in_flight(), 0U);
}

}  // namespace
}  // namespace proxy
