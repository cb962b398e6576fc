// SPDX-License-Identifier: Apache-2.0
#include "proxy/rules.h"

#include <cmath>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace proxy {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

constexpr Link kLink12 = {Address{1}, Address{2}};
constexpr Link kLink21 = {Address{2}, Address{1}};
constexpr Link kLink13 = {Address{1}, Address{3}};
constexpr auto kVote = MessageType::request_vote;
constexpr auto kAppend = MessageType::append_entries;

Selection only(std::vector<MessageName> messages) {
  return {.messages = std::move(messages)};
}

RuleSet five_nodes(std::uint64_t seed = 1) {
  return {seed, 5};
}

Rule loss(std::string id, double percent, Match match = {}) {
  return {std::move(id), std::move(match), Loss{percent}};
}

Rule delay(std::string id, microseconds latency, Match match = {}) {
  return {std::move(id), std::move(match), Delay{.latency = latency}};
}

Rule partition(std::string id, std::vector<Link> cut, Match match = {}) {
  match.links = std::move(cut);
  return {std::move(id), std::move(match), Partition{}};
}

Envelope message(Link link, MessageType type = kAppend, MessageKind kind = MessageKind::request) {
  return {.type = type,
          .kind = kind,
          .src = link.src,
          .src_incarnation = Incarnation{1},
          .dst = link.dst,
          .id = 1,
          .term = 7};
}

using Touches = std::vector<RuleSet::Touch>;

const Touches& judge(RuleSet& rules, const Envelope& envelope) {
  return rules.judge(envelope, 100, Time(0));
}
const Touches& judge(RuleSet& rules, Link link) {
  return judge(rules, message(link));
}

bool drops(RuleSet& rules, const Envelope& envelope) {
  const Touches& touches = judge(rules, envelope);
  return !touches.empty() && touches.front().effect.dropped.has_value();
}
bool drops(RuleSet& rules, Link link, MessageType type = kAppend) {
  return drops(rules, message(link, type));
}

std::string_view cut(RuleSet& rules, Link link, MessageType type = kAppend) {
  return rules.cut(message(link, type));
}

// Whether each of the next messages of a link is dropped.
std::vector<bool> losses(RuleSet& rules, Link link, int messages) {
  std::vector<bool> lost;
  for (int i = 0; i < messages; ++i)
    lost.push_back(drops(rules, link));
  return lost;
}

TEST(RuleSet, without_rules_every_message_passes) {
  RuleSet rules = five_nodes();
  EXPECT_TRUE(judge(rules, kLink12).empty());
}

TEST(Loss, drops_its_percentage) {
  for (const double percent : {1.0, 15.0, 50.0, 90.0}) {
    RuleSet rules = five_nodes();
    ASSERT_TRUE(rules.add(loss("lossy", percent)));
    constexpr int kMessages = 100'000;
    int lost = 0;
    for (int i = 0; i < kMessages; ++i)
      lost += drops(rules, kLink12) ? 1 : 0;
    const double share = percent / 100;
    const double standard_error = std::sqrt(share * (1 - share) / kMessages);
    EXPECT_NEAR(static_cast<double>(lost) / kMessages, share, 5 * standard_error);
  }
}

TEST(Loss, of_0_percent_drops_nothing_and_of_100_percent_everything) {
  RuleSet none = five_nodes();
  ASSERT_TRUE(none.add(loss("none", 0)));
  RuleSet all = five_nodes();
  ASSERT_TRUE(all.add(loss("all", 100)));
  for (int i = 0; i < 10'000; ++i) {
    ASSERT_FALSE(drops(none, kLink12));
    ASSERT_TRUE(drops(all, kLink12));
  }
}

TEST(Loss, depends_on_the_seed_alone) {
  const auto run = [](std::uint64_t seed) {
    RuleSet rules = five_nodes(seed);
    EXPECT_TRUE(rules.add(loss("lossy", 50)));
    return losses(rules, kLink12, 200);
  };
  EXPECT_EQ(run(7), run(7));
  EXPECT_NE(run(7), run(8));
}

TEST(Loss, does_not_depend_on_traffic_of_other_links) {
  RuleSet alone = five_nodes();
  RuleSet busy = five_nodes();
  for (RuleSet* rules : {&alone, &busy})
    ASSERT_TRUE(rules->add(loss("lossy", 50)));
  const auto expected = losses(alone, kLink12, 200);
  for (const bool lost : expected) {
    losses(busy, kLink21, 3);
    losses(busy, kLink13, 1);
    ASSERT_EQ(drops(busy, kLink12), lost);
  }
}

TEST(Loss, does_not_depend_on_other_rules) {
  RuleSet alone = five_nodes();
  RuleSet busy = five_nodes();
  ASSERT_TRUE(busy.add(loss("another", 0)));
  ASSERT_TRUE(busy.add(delay("slow", milliseconds(1))));
  for (RuleSet* rules : {&alone, &busy})
    ASSERT_TRUE(rules->add(loss("lossy", 50)));
  EXPECT_EQ(losses(alone, kLink12, 200), losses(busy, kLink12, 200));
}

TEST(Loss, differs_from_link_to_link) {
  RuleSet rules = five_nodes();
  ASSERT_TRUE(rules.add(loss("lossy", 50)));
  const auto there = losses(rules, kLink12, 200);
  EXPECT_NE(there, losses(rules, kLink21, 200));
  EXPECT_NE(there, losses(rules, kLink13, 200));
}

TEST(Loss, continues_its_random_decisions_when_added_again) {
  RuleSet whole = five_nodes();
  ASSERT_TRUE(whole.add(loss("lossy", 50)));
  const auto expected = losses(whole, kLink12, 200);

  RuleSet paused = five_nodes();
  ASSERT_TRUE(paused.add(loss("lossy", 50)));
  auto lost = losses(paused, kLink12, 100);
  ASSERT_TRUE(paused.remove("lossy"));
  losses(paused, kLink12, 100);
  ASSERT_TRUE(paused.add(loss("lossy", 50)));
  for (const bool one : losses(paused, kLink12, 100))
    lost.push_back(one);
  EXPECT_EQ(lost, expected);
}

TEST(Match, selects_links_and_types) {
  RuleSet rules = five_nodes();
  const Match match = {.src = {Address{1}},
                       .dst = {Address{2}, Address{3}},
                       .selection = only({MessageName::append_entries})};
  ASSERT_TRUE(rules.add(loss("some", 100, match)));
  EXPECT_TRUE(drops(rules, kLink12));
  EXPECT_TRUE(drops(rules, kLink13));
  EXPECT_FALSE(drops(rules, {Address{1}, Address{4}}));
  EXPECT_FALSE(drops(rules, kLink21));
  EXPECT_FALSE(drops(rules, kLink12, kVote));
  EXPECT_FALSE(drops(rules, kLink12, MessageType::absent));
}

TEST(Match, without_conditions_selects_every_message) {
  RuleSet rules = five_nodes();
  ASSERT_TRUE(rules.add(loss("all", 100)));
  EXPECT_TRUE(drops(rules, kLink12, MessageType::absent));
  EXPECT_TRUE(drops(rules, {kClients, Address{1}}, MessageType::client));
}

TEST(Match, selects_a_term) {
  RuleSet rules = five_nodes();
  ASSERT_TRUE(rules.add(loss("old", 100, {.selection = {.term = 6}})));
  ASSERT_TRUE(rules.add(loss("now", 100, {.selection = {.term = 7}})));
  EXPECT_EQ(judge(rules, kLink12).front().rule, "now");
}

// The numbers of the messages, from 1, that the selection takes among the first 12 on a link.
std::vector<int> taken(RuleSet& rules, Link link) {
  std::vector<int> found;
  for (int number = 1; number <= 12; ++number)
    if (drops(rules, link)) found.push_back(number);
  return found;
}
using Numbers = std::vector<int>;

TEST(Match, counts_messages_on_each_link) {
  RuleSet rules = five_nodes();
  ASSERT_TRUE(rules.add(loss("some", 100, {.selection = {.after = 2, .every = 3, .count = 3}})));
  EXPECT_EQ(taken(rules, kLink12), (Numbers{3, 6, 9}));
  EXPECT_EQ(taken(rules, kLink21), (Numbers{3, 6, 9}));
}

TEST(Match, next_counts_messages_on_all_links_together) {
  RuleSet rules = five_nodes();
  ASSERT_TRUE(rules.add(loss("two", 100, {.selection = {.next = 2}})));
  EXPECT_TRUE(drops(rules, kLink12));
  EXPECT_TRUE(drops(rules, kLink21));
  EXPECT_FALSE(drops(rules, kLink12));
  EXPECT_FALSE(drops(rules, kLink13));
  ASSERT_TRUE(rules.remove("two"));
  ASSERT_TRUE(rules.add(loss("two", 100, {.selection = {.next = 1}})));
  EXPECT_TRUE(drops(rules, kLink12)) << "a fault that begins again counts from the start";
  EXPECT_FALSE(drops(rules, kLink12));
}

TEST(Match, counts_only_messages_that_meet_the_other_conditions) {
  RuleSet rules = five_nodes();
  Selection second = only({MessageName::request_vote});
  second.after = 1;
  ASSERT_TRUE(rules.add(loss("second vote", 100, {.selection = second})));
  EXPECT_FALSE(drops(rules, kLink12, kVote));
  EXPECT_FALSE(drops(rules, kLink12, kAppend));
  EXPECT_TRUE(drops(rules, kLink12, kVote));
}

TEST(Effects, of_several_rules_each_name_their_rule) {
  RuleSet rules = five_nodes();
  ASSERT_TRUE(rules.add(delay("a", milliseconds(10))));
  ASSERT_TRUE(rules.add({"b", {}, Duplicate{.percent = 100}}));
  ASSERT_TRUE(rules.add({"none", {}, Duplicate{.percent = 0}}));
  ASSERT_TRUE(rules.add({"c", {}, Corrupt{100}}));
  ASSERT_TRUE(rules.add({"d", {}, Corrupt{100}}));
  ASSERT_TRUE(rules.add({"e", {}, Hold{}}));
  ASSERT_TRUE(rules.add({"f", {}, Hold{}}));
  std::string named;
  for (const RuleSet::Touch& touch : judge(rules, kLink12))
    named += touch.rule;
  EXPECT_EQ(named, "abce") << "one rule damages a message, one holds it";
  ASSERT_TRUE(rules.add(loss("all", 100)));
  ASSERT_EQ(judge(rules, kLink12).size(), 1U) << "nothing else happens to a lost message";
  EXPECT_EQ(judge(rules, kLink12).front().rule, "all");
}

TEST(Partition, cuts_one_direction) {
  RuleSet rules = five_nodes();
  ASSERT_TRUE(rules.add(partition("cut", {kLink12})));
  EXPECT_EQ(judge(rules, kLink12).front().effect.dropped, DropReason::partition);
  EXPECT_FALSE(drops(rules, kLink21));
  EXPECT_FALSE(drops(rules, kLink13));
}

TEST(Partition, cuts_both_directions) {
  RuleSet rules = five_nodes();
  ASSERT_TRUE(rules.add(partition("cut", {kLink12, kLink21})));
  EXPECT_TRUE(drops(rules, kLink12));
  EXPECT_TRUE(drops(rules, kLink21));
  ASSERT_TRUE(rules.remove("cut"));
  EXPECT_FALSE(drops(rules, kLink12));
  EXPECT_FALSE(drops(rules, kLink21));
}

TEST(Partition, cuts_messages_in_flight) {
  RuleSet rules = five_nodes();
  EXPECT_EQ(cut(rules, kLink12), "");
  ASSERT_TRUE(rules.add(loss("lossy", 100)));
  EXPECT_EQ(cut(rules, kLink12), "") << "a loss rule does not affect messages in flight";
  ASSERT_TRUE(
      rules.add(partition("cut", {kLink12}, {.selection = only({MessageName::append_entries})})));
  EXPECT_EQ(cut(rules, kLink12), "cut");
  EXPECT_EQ(cut(rules, kLink12, kVote), "");
  EXPECT_EQ(cut(rules, kLink21), "");
}

TEST(Partition, may_deliver_messages_in_flight) {
  RuleSet rules = five_nodes();
  ASSERT_TRUE(rules.add(
      {"cut", {.links = {kLink12}}, Partition{.in_flight = Partition::InFlight::deliver}}));
  EXPECT_EQ(cut(rules, kLink12), "");
  EXPECT_TRUE(drops(rules, kLink12));
}

TEST(RuleSums, count_matches_and_decisive_rules) {
  RuleSet rules = five_nodes();
  ASSERT_TRUE(rules.add(delay("slow", milliseconds(1))));
  ASSERT_TRUE(rules.add(partition("cut", {kLink12})));
  ASSERT_TRUE(rules.add(loss("all", 100)));
  ASSERT_TRUE(rules.add(loss("idle", 100, {.src = {Address{5}}})));
  EXPECT_EQ(judge(rules, kLink12).front().rule, "cut") << "the first drop decides";
  EXPECT_EQ(judge(rules, kLink12).front().rule, "cut");
  EXPECT_EQ(judge(rules, kLink21).front().rule, "all");
  ASSERT_TRUE(rules.remove("all"));
  EXPECT_EQ(judge(rules, kLink21).front().rule, "slow");
  EXPECT_EQ(cut(rules, kLink12), "cut");
  const std::vector<RuleSum> expected = {
      {"slow", 4, 1}, {"cut", 3, 3}, {"all", 3, 1}, {"idle", 0, 0}};
  EXPECT_EQ(rules.sums(), expected);
}

TEST(RuleSet, refuses_invalid_rules) {
  RuleSet rules = five_nodes();
  constexpr double kNan = std::numeric_limits<double>::quiet_NaN();
  const std::vector<Rule> wrong = {
      loss("", 10),
      loss(std::string(69, 'x'), 10),
      loss("a", -1),
      loss("a", 100.1),
      loss("a", kNan),
      loss("a", 1, {.src = {Address{6}}}),
      loss("a", 1,
           {.selection = {.messages = {MessageName::timeout_now}, .kind = Selection::Kind::reply}}),
      loss("a", 1, {.selection = {.every = 0}}),
      delay("a", microseconds(-1)),
      delay("a", std::chrono::hours(2)),
      {"a", {}, Delay{milliseconds(5), milliseconds(1), Distribution::constant}},
      {"a", {}, Delay{milliseconds(5), milliseconds(-1), Distribution::normal}},
      {"a", {}, Delay{milliseconds(5), milliseconds(1), Distribution::exponential}},
      {"a", {}, Loss{.percent = 90, .burst = 2}},
      {"a", {}, Bandwidth{.bytes_per_second = 0}},
      partition("a", {}),
      partition("a", {kLink12}, {.selection = {.next = 1}}),
      partition("a", {{Address{1}, Address{6}}}),
  };
  for (const Rule& rule : wrong)
    EXPECT_FALSE(rules.add(rule)) << rule.fault.index();
  EXPECT_TRUE(rules.sums().empty()) << "a refused rule has no counts";
}

TEST(RuleSet, refuses_an_id_that_is_in_force) {
  RuleSet rules = five_nodes();
  ASSERT_TRUE(rules.add(loss("a", 100)));
  EXPECT_FALSE(rules.add(loss("a", 0)));
  EXPECT_TRUE(drops(rules, kLink12)) << "the refused rule replaced the old one";
  EXPECT_FALSE(rules.remove("b"));
  ASSERT_TRUE(rules.remove("a"));
  EXPECT_FALSE(rules.remove("a"));
  EXPECT_FALSE(drops(rules, kLink12));
}

TEST(RuleSet, clear_removes_all_rules) {
  RuleSet rules = five_nodes();
  ASSERT_TRUE(rules.add(loss("a", 100)));
  ASSERT_TRUE(rules.add(partition("b", {kLink12})));
  rules.clear();
  EXPECT_FALSE(drops(rules, kLink12));
}

}  // namespace
}  // namespace proxy
