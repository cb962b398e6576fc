// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/failover_time.h"

#include <gtest/gtest.h>

namespace commands {
namespace {

using std::chrono::milliseconds;

search::Success served(std::uint64_t node, int invoked_ms, int answered_ms) {
  return {milliseconds(invoked_ms), milliseconds(answered_ms), raft::NodeId{node}};
}

search::Cut cut_off(std::uint64_t node, int from_ms, int until_ms) {
  return {raft::NodeId{node}, milliseconds(from_ms), milliseconds(until_ms)};
}

TEST(FailoverTime, a_timeout_that_was_held_up_does_not_set_the_scale) {
  EXPECT_EQ(search::election_timeout_of(
                {{}, {search::Seconds(0.2), search::Seconds(10), search::Seconds(0.3)}}),
            search::Seconds(0.3));
  EXPECT_EQ(search::election_timeout_of({}), std::nullopt);
  EXPECT_EQ(search::election_timeout_of(
                {search::Seconds(0.05), {search::Seconds(0.01), search::Seconds(0.6)}}),
            search::Seconds(0.6));
  EXPECT_TRUE(search::is_implausible(search::Seconds(10), search::Seconds(0.03)));
  EXPECT_FALSE(search::is_implausible(search::Seconds(2), search::Seconds(0.1)));
}

TEST(FailoverTime, ignores_requests_in_flight_and_a_leader_that_serves_on_its_own) {
  const search::Timing timing = search::timing_of(
      {served(1, 0, 100), served(2, 950, 1050), served(1, 1100, 1200), served(2, 4000, 4100)},
      {cut_off(1, 1000, 5000)});
  EXPECT_NEAR(timing.failover.value_or(search::Seconds{}).count(), 3.0, 0.001);
  EXPECT_FALSE(timing.needed);
}

TEST(FailoverTime, is_the_longest_of_all_cuts) {
  const search::Timing timing =
      search::timing_of({served(2, 0, 0), served(2, 1010, 1010), served(3, 4400, 4400)},
                        {cut_off(1, 1000, 2000), cut_off(2, 2000, 5000)});
  EXPECT_NEAR(timing.failover.value_or(search::Seconds{}).count(), 2.4, 0.001);
}

TEST(FailoverTime, counts_an_outage_that_begins_only_when_the_cut_is_noticed) {
  std::vector<search::Success> successes{served(2, 0, 0), served(2, 1100, 1100)};
  EXPECT_EQ(search::timing_of(successes, {cut_off(1, 1000, 24'000)}).needed, raft::NodeId{1});
  successes.push_back(served(2, 4000, 4000));
  const search::Timing timing = search::timing_of(successes, {cut_off(1, 1000, 4200)});
  EXPECT_NEAR(timing.failover.value_or(search::Seconds{}).count(), 3.0, 0.001);
}

TEST(FailoverTime, leaves_out_a_cut_while_another_node_is_still_away) {
  const search::Timing timing = search::timing_of(
      {served(1, 0, 0), served(2, 10, 10), served(2, 2000, 2000), served(3, 18'000, 18'000)},
      {cut_off(1, 1000, 3000), cut_off(2, 3100, 19'000)});
  EXPECT_NEAR(timing.failover.value_or(search::Seconds{}).count(), 1.0, 0.001);
}

TEST(FailoverTime, is_unknown_if_the_service_stood_still_after_cuts_that_hit_no_leader) {
  const search::Timing timing = search::timing_of(
      {served(2, 0, 0), served(2, 1010, 1010)}, {cut_off(1, 1000, 2000), cut_off(2, 2000, 25'000)});
  EXPECT_FALSE(timing.failover);
  EXPECT_EQ(timing.needed, raft::NodeId{2});
}

TEST(FailoverTime, gives_a_scale_that_also_suits_slow_answers) {
  EXPECT_EQ(search::time_scale_for(search::Seconds{2.4}, search::Seconds{0.01}), 12U);
  EXPECT_EQ(search::time_scale_for(search::Seconds{0.1}, search::Seconds{0.35}), 4U);
  EXPECT_EQ(search::time_scale_for(search::Seconds{-0.01}, search::Seconds{}), 1U);
}

}  // namespace
}  // namespace commands
