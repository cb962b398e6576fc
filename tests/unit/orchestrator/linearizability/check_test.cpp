// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/linearizability/check.h"

#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "orchestrator/linearizability/counterexample.h"
#include "orchestrator/linearizability/prefix_search.h"
#include "tests/unit/orchestrator/linearizability/histories.h"

namespace linearizability {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// Writes each value several times, so that zones do not apply.
void write_often(Script& script, Timestamp from, int times, const char* key = "k") {
  for (int i = 0; i < times; ++i, from += 4) {
    script.write("c1", from, from + 1, "a").on(key);
    script.write("c1", from + 2, from + 3, "b").on(key);
  }
}

// Concurrent appends of "a", "aa", "aaa" and so on. The read returns one letter less than all of
// them together, so the search must visit a configuration for each subset.
void append_at_once(Script& script, unsigned appends, const char* key) {
  std::string text;
  for (unsigned i = 1; i <= appends; ++i) {
    const std::string letters(i, 'a');
    script.append("c" + std::to_string(i), 1, 1000, letters).on(key);
    text += letters;
  }
  text.pop_back();
  script.read("reader", 2000, 2001, text).on(key);
}

KeyResult only_key(const Script& script, const CheckOptions& options = {}) {
  const HistoryResult judgement = check(script.history(), options);
  EXPECT_EQ(judgement.keys.size(), 1u);
  EXPECT_EQ(judgement.verdict, judgement.keys.front().verdict);
  return judgement.keys.front();
}

TEST(Check, tries_the_order_of_the_log_first) {
  Script script;
  script.write("c1", 1, 2, "x").at(1).read("c2", 3, 4, "x").at(1);
  const KeyResult key = only_key(script);
  EXPECT_EQ(key.verdict, Verdict::linearizable);
  EXPECT_EQ(key.tier, Tier::witness);
  EXPECT_EQ(key.operations, 2u);
}

TEST(Check, uses_zones_if_there_are_no_log_indexes) {
  Script script;
  script.write("c1", 1, 2, "x").read("c2", 3, 4, "x");
  EXPECT_EQ(only_key(script).tier, Tier::zones);
  EXPECT_EQ(only_key(script).verdict, Verdict::linearizable);
}

TEST(Check, uses_the_search_if_values_are_not_unique) {
  Script script;
  write_often(script, 1, 5);
  script.read("c2", 30, 31, "b");
  EXPECT_EQ(only_key(script).tier, Tier::search);
  EXPECT_EQ(only_key(script).verdict, Verdict::linearizable);
}

TEST(Check, a_stale_read_among_few_values_takes_three_operations) {
  Script script;
  write_often(script, 1, 50);
  script.read("c2", 300, 301, "a");
  EXPECT_THAT(only_key(script).counterexample, ElementsAre(98, 99, 100));
}

TEST(Check, reports_the_rule_that_zones_found_violated) {
  Script script;
  script.write("c1", 1, 2, "x").write("c1", 3, 4, "y").read("c2", 5, 6, "x");
  const KeyResult key = only_key(script);
  EXPECT_EQ(key.verdict, Verdict::not_linearizable);
  EXPECT_EQ(key.tier, Tier::zones);
  EXPECT_NE(key.rule, "");
  EXPECT_FALSE(key.counterexample.empty());
  EXPECT_FALSE(key.log_order_flaw);
}

TEST(Check, reports_a_wrong_log_order_that_clients_cannot_observe) {
  Script script;
  script.write("c1", 1, 2, "x").at(2).write("c1", 3, 4, "y").at(1).read("c2", 5, 6, "y").at(2);
  const KeyResult key = only_key(script);
  EXPECT_EQ(key.verdict, Verdict::linearizable);
  EXPECT_EQ(key.tier, Tier::zones);
  ASSERT_TRUE(key.log_order_flaw);
  EXPECT_THAT(key.log_order_flaw->rule, HasSubstr("line 1 returned before line 2 was called"));
  EXPECT_THAT(key.log_order_flaw->operations, ElementsAre(1, 0));
}

TEST(Check, reports_a_wrong_log_order_and_a_failed_history) {
  Script script;
  script.write("c1", 1, 2, "x").at(1).write("c1", 3, 4, "y").at(2).read("c2", 5, 6, "x").at(1);
  const KeyResult key = only_key(script);
  EXPECT_EQ(key.verdict, Verdict::not_linearizable);
  EXPECT_TRUE(key.log_order_flaw);
}

TEST(Check, checks_each_key_separately) {
  Script script;
  script.write("c1", 1, 2, "x").on("one").read("c2", 3, 4, "x").on("one");
  script.write("c1", 5, 6, "x").on("two").read("c2", 7, 8, "").on("two");
  const HistoryResult judgement = check(script.history());
  ASSERT_EQ(judgement.keys.size(), 2u);
  EXPECT_EQ(judgement.verdict, Verdict::not_linearizable);
  EXPECT_EQ(judgement.keys[0].verdict, Verdict::linearizable);
  EXPECT_EQ(judgement.keys[1].verdict, Verdict::not_linearizable);
}

TEST(Check, passes_an_empty_history) {
  EXPECT_EQ(check(Script().history()).verdict, Verdict::linearizable);
  EXPECT_TRUE(check(Script().history()).keys.empty());
}

TEST(Check, is_unknown_when_the_search_budget_is_spent) {
  Script script;
  append_at_once(script, 24, "k");
  CheckOptions options;
  options.configurations = 1;
  const KeyResult key = only_key(script, options);
  EXPECT_EQ(key.verdict, Verdict::unknown);
  EXPECT_THAT(key.rule,
              HasSubstr("the search budget of 1 configurations for all keys together is spent"));
}

TEST(Check, is_unknown_when_the_memory_budget_is_spent) {
  Script script;
  append_at_once(script, 24, "k");
  CheckOptions options;
  options.bytes = 1;
  const KeyResult key = only_key(script, options);
  EXPECT_EQ(key.verdict, Verdict::unknown);
  EXPECT_THAT(key.rule, HasSubstr("the memory budget of 1 bytes for all keys together is spent"));
}

// The hard key comes first and would use up the whole budget. The easy one is found wrong
// nevertheless.
TEST(Check, searches_the_keys_in_turns) {
  Script script;
  append_at_once(script, 24, "hard");
  write_often(script, 3000, 3, "easy");
  script.read("c2", 4000, 4001, "a").on("easy");
  CheckOptions options;
  options.configurations = 20'000;
  const HistoryResult judgement = check(script.history(), options);
  EXPECT_EQ(judgement.verdict, Verdict::not_linearizable);
  ASSERT_EQ(judgement.keys.size(), 2u);
  EXPECT_EQ(judgement.keys[0].verdict, Verdict::unknown);
  EXPECT_EQ(judgement.keys[0].rule, "the search stopped because another key is not linearizable");
  EXPECT_EQ(judgement.keys[1].verdict, Verdict::not_linearizable);
  options.every_key = true;
  EXPECT_THAT(check(script.history(), options).keys[0].rule, HasSubstr("20000 configurations"));
}

// The search alone would try every subset of these operations.
Script many_of_unknown_outcome() {
  Script script;
  for (unsigned i = 0; i < 120; ++i) {
    const std::string client = "c" + std::to_string(i);
    const std::string value = std::to_string(i * 7 % 6);
    if (i % 2 == 0) script.write(client, 1, kNever, value);
    if (i % 2 == 1) script.cas(client, 1, kNever, std::to_string(i / 2 % 6), value);
  }
  return script;
}

void read_all(Script& script, const std::string& values) {
  Timestamp at = 10;
  for (const char value : values) {
    script.read("reader", at, at + 1, std::string(1, value));
    at += 2;
  }
}

TEST(Check, rejects_a_value_that_nobody_wrote) {
  Script script = many_of_unknown_outcome();
  read_all(script, "502631453021");
  const KeyResult key = only_key(script);
  EXPECT_EQ(key.verdict, Verdict::not_linearizable);
  EXPECT_THAT(key.rule, HasSubstr("observed a value that no successful or open operation wrote"));
  EXPECT_THAT(key.counterexample, ElementsAre(123));
}

TEST(Check, rejects_a_value_of_a_cas_that_cannot_have_succeeded) {
  Script script = many_of_unknown_outcome();
  script.cas("c200", 2, kNever, "8", "6").cas("c201", 2, kNever, "7", "8");
  read_all(script, "5026314");
  EXPECT_EQ(only_key(script).tier, Tier::zones);
  EXPECT_EQ(only_key(script).verdict, Verdict::not_linearizable);
}

TEST(Check, rejects_a_value_that_was_written_later) {
  Script script = many_of_unknown_outcome();
  read_all(script, "5026314");
  script.write("c200", 100, 101, "6").write("c201", 102, 103, "6");
  EXPECT_THAT(only_key(script).rule,
              HasSubstr("observed a value that no successful or open operation wrote"));
}

TEST(Check, rejects_a_value_that_no_appends_can_build) {
  Script script;
  script.append("c1", 1, kNever, "ab").append("c2", 1, kNever, "ab").append("c3", 1, kNever, "a");
  script.read("reader", 2, 3, "aab").read("reader", 4, 5, "aabb");
  EXPECT_THAT(only_key(script).rule,
              HasSubstr("observed a value that no successful or open operation wrote"));
  EXPECT_THAT(only_key(script).counterexample, testing::Contains(4));
}

// The budget suffices for one prefix, not for the whole history.
TEST(PrefixSearch, finds_a_prefix_that_is_not_linearizable) {
  Script script;
  write_often(script, 1, 3);
  script.read("c2", 30, 31, "a");
  write_often(script, 40, 30);
  const std::vector<OpIndex> places = all_operations(script.history());
  PrefixSearch prefixes(script.history(), places);
  std::uint64_t visited = 0;
  const auto result = prefixes.run({.configurations = 100, .bytes = 1U << 20}, visited);
  ASSERT_TRUE(result);
  EXPECT_EQ(result->end, 31);
  EXPECT_EQ(result->operations.size(), 7u);
  EXPECT_LE(visited, 100u);
}

TEST(PrefixSearch, finds_nothing_in_a_linearizable_history) {
  Script script;
  write_often(script, 1, 30);
  const std::vector<OpIndex> places = all_operations(script.history());
  PrefixSearch prefixes(script.history(), places);
  std::uint64_t visited = 0;
  EXPECT_FALSE(prefixes.run({.configurations = 100, .bytes = 1U << 20}, visited));
  EXPECT_FALSE(prefixes.run({.configurations = 0, .bytes = 1U << 20}, visited));
}

// Searches the history to the end and minimizes the counterexample.
Counterexample explained(const Script& script, std::uint64_t effort) {
  Search search(script.history(), all_operations(script.history()));
  const CheckerResult& result = search.run(10'000);
  EXPECT_EQ(result.verdict, Verdict::not_linearizable);
  return minimize_counterexample(script.history(), all_operations(script.history()), result,
                                 effort);
}

TEST(Counterexample, keeps_only_the_operations_in_conflict) {
  Script script;
  write_often(script, 1, 50);        // operations 0 to 99; the last one writes "b"
  script.read("c2", 300, 301, "b");  // 100
  script.read("c2", 302, 303, "a");  // 101: stale
  script.read("c3", 304, 305, "c");  // 102: after the shortest prefix that fails
  const Counterexample found = explained(script, 1'000'000);
  EXPECT_THAT(found.operations, testing::Contains(101u));
  EXPECT_THAT(found.operations, testing::Not(testing::Contains(102u)));
  EXPECT_THAT(found.rule, HasSubstr("no order explains these"));
  std::size_t answered = 0;
  for (const OpIndex place : found.operations)
    answered += place >= 100 ? 1 : 0;
  EXPECT_LE(answered, 2u);
}

TEST(Counterexample, is_larger_when_the_effort_is_spent) {
  Script script;
  write_often(script, 1, 5);
  script.read("c2", 300, 301, "c");
  const Counterexample found = explained(script, 1);
  EXPECT_THAT(found.operations, testing::Contains(10u));
  EXPECT_THAT(found.rule, HasSubstr("a smaller counterexample may exist"));
}

}  // namespace
}  // namespace linearizability
