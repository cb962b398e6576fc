// SPDX-License-Identifier: Apache-2.0
#include <string>

#include <gmock/gmock.h>

#include "orchestrator/linearizability/checker.h"
#include "orchestrator/linearizability/witness.h"
#include "tests/unit/orchestrator/linearizability/histories.h"

namespace linearizability {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

CheckerResult zones(const Script& script) {
  return check_zones(script.history(), all_operations(script.history()));
}

void expect_proof(const Script& script) {
  const CheckerResult result = zones(script);
  ASSERT_EQ(result.verdict, Verdict::linearizable) << result.rule;
  const auto flaw = verify_order(script.history(), all_operations(script.history()), result.order);
  EXPECT_FALSE(flaw.has_value()) << flaw->rule;
}

TEST(Zones, accept_operations_without_conflict) {
  EXPECT_EQ(zones(Script()).verdict, Verdict::linearizable);
  expect_proof(Script().read("c1", 0, 1, ""));
}

TEST(Zones, order_appends_by_observed_values) {
  Script script;
  script.append("c1", 0, 9, "a;").append("c2", 0, 9, "b;").append("c3", 0, 9, "c;");
  script.read("c4", 1, 8, "b;").read("c5", 2, 9, "b;c;a;");
  expect_proof(script);
  EXPECT_THAT(zones(script).order, ElementsAre(1, 3, 2, 0, 4));
}

TEST(Zones, link_appends_and_cas_into_one_chain) {
  Script script;
  script.write("c1", 0, 9, "w;").append("c2", 0, 9, "a;").cas("c3", 0, 9, "w;a;", "x;");
  script.append("c4", 0, 9, "b;").cas_failed("c5", 0, 9, "w;", "y;", "x;b;");
  expect_proof(script);
  EXPECT_THAT(zones(script).order, ElementsAre(0, 1, 2, 3, 4));
}

TEST(Zones, reject_a_value_that_nobody_wrote) {
  const CheckerResult result = zones(Script().write("c1", 0, 1, "1").read("c2", 2, 3, "2"));
  EXPECT_EQ(result.verdict, Verdict::not_linearizable);
  EXPECT_THAT(result.rule,
              HasSubstr("observed a value that no successful or open operation wrote"));
  EXPECT_THAT(result.operations, ElementsAre(1));
}

// The appended strings are correct, but no order of them produces "x;b;".
TEST(Zones, reject_an_append_to_a_value_that_never_existed) {
  Script script;
  script.append("c1", 0, 1, "a;").append("c1", 2, 3, "b;").read("c2", 0, 9, "x;b;");
  EXPECT_EQ(zones(script).verdict, Verdict::not_linearizable);
}

TEST(Zones, reject_one_append_observed_after_two_values) {
  Script script;
  script.append("c1", 0, 9, "a;").append("c2", 0, 9, "b;");
  script.read("c3", 0, 9, "a;b;").read("c4", 0, 9, "b;");
  const CheckerResult result = zones(script);
  EXPECT_EQ(result.verdict, Verdict::not_linearizable);
  EXPECT_THAT(result.rule, HasSubstr("follow two different values"));
}

TEST(Zones, reject_two_successful_cas_of_one_value) {
  Script script;
  script.write("c1", 0, 1, "1").cas("c2", 2, 9, "1", "2").cas("c3", 2, 9, "1", "3");
  const CheckerResult result = zones(script);
  EXPECT_EQ(result.verdict, Verdict::not_linearizable);
  EXPECT_THAT(result.rule, HasSubstr("directly follow the same value"));
  EXPECT_THAT(result.operations, UnorderedElementsAre(1, 2));
}

TEST(Zones, reject_a_cycle_of_cas) {
  const CheckerResult result = zones(Script().cas("c1", 0, 9, "1", "2").cas("c2", 0, 9, "2", "1"));
  EXPECT_EQ(result.verdict, Verdict::not_linearizable);
  EXPECT_THAT(result.rule, HasSubstr("in a cycle"));
}

TEST(Zones, reject_a_cas_that_failed_on_its_expected_value) {
  const CheckerResult result =
      zones(Script().write("c1", 0, 1, "1").cas_failed("c2", 2, 3, "1", "2", "1"));
  EXPECT_EQ(result.verdict, Verdict::not_linearizable);
  EXPECT_THAT(result.operations, ElementsAre(1));
}

TEST(Zones, reject_a_read_before_the_write) {
  const CheckerResult result = zones(Script().read("c1", 0, 1, "1").write("c2", 2, 3, "1"));
  EXPECT_EQ(result.verdict, Verdict::not_linearizable);
  EXPECT_THAT(result.rule, HasSubstr("returned before the call"));
  EXPECT_THAT(result.operations, UnorderedElementsAre(0, 1));
}

TEST(Zones, reject_values_that_alternate) {
  Script script;
  script.write("c1", 0, 1, "1").write("c2", 0, 9, "2");
  script.read("c3", 2, 3, "2").read("c4", 4, 5, "1");
  const CheckerResult result = zones(script);
  EXPECT_EQ(result.verdict, Verdict::not_linearizable);
  EXPECT_THAT(result.rule, HasSubstr("before and after the other"));
  EXPECT_THAT(result.operations, UnorderedElementsAre(0, 2, 3));
}

TEST(Zones, reject_a_write_within_the_period_of_another_value) {
  Script within;
  within.write("c1", 0, 1, "1").write("c2", 3, 4, "2").read("c3", 6, 7, "1");
  EXPECT_EQ(zones(within).verdict, Verdict::not_linearizable);
  // The write of "2" may take effect before the period of "1" if it is called early enough, or
  // after it.
  expect_proof(Script().write("c1", 0, 2, "1").write("c2", 2, 4, "2").read("c3", 6, 7, "1"));
  expect_proof(Script().write("c1", 0, 1, "1").write("c2", 3, 6, "2").read("c3", 6, 7, "1"));
}

// The initial value precedes all writes and never returns.
TEST(Zones, reject_a_return_to_the_initial_value) {
  Script script;
  script.write("c1", 0, 1, "1").read("c2", 2, 3, "");
  const CheckerResult result = zones(script);
  EXPECT_EQ(result.verdict, Verdict::not_linearizable);
  EXPECT_THAT(result.operations, UnorderedElementsAre(0, 1));
}

TEST(Zones, treat_equal_timestamps_as_concurrent) {
  expect_proof(Script().write("c1", 0, 5, "1").read("c2", 5, 5, "").read("c3", 5, 6, "1"));
  EXPECT_EQ(zones(Script().write("c1", 0, 5, "1").read("c2", 6, 6, "")).verdict,
            Verdict::not_linearizable);
}

TEST(Zones, use_an_unknown_outcome_only_if_it_was_observed) {
  Script unseen;
  unseen.write("c1", 0, kNever, "1").append("c2", 0, kNever, "2").cas("c3", 0, kNever, "", "3");
  unseen.read("c4", 8, 9, "");
  expect_proof(unseen);
  EXPECT_THAT(zones(unseen).order, ElementsAre(3));

  Script seen;
  seen.write("c1", 0, kNever, "1").cas("c2", 0, kNever, "1", "2").read("c3", 8, 9, "2");
  expect_proof(seen);
  EXPECT_THAT(zones(seen).order, ElementsAre(0, 1, 2));

  // An operation does not take effect before its call.
  EXPECT_EQ(zones(Script().read("c1", 0, 1, "1").write("c2", 2, kNever, "1")).verdict,
            Verdict::not_linearizable);
}

TEST(Zones, apply_if_only_unobserved_values_are_ambiguous) {
  Script script;
  script.write("c1", 0, 1, "1").write("c2", 2, 3, "1").write("c3", 4, 5, "2");
  script.read("c3", 6, 7, "2");
  expect_proof(script);
  script.read("c4", 0, 9, "1");
  EXPECT_EQ(zones(script).verdict, Verdict::not_applicable);
}

// "ab" is one append or two.
TEST(Zones, do_not_apply_to_ambiguous_appends) {
  Script script;
  script.append("c1", 0, 9, "a").append("c2", 0, 9, "b").append("c3", 0, 9, "ab");
  script.read("c4", 0, 9, "ab");
  EXPECT_EQ(zones(script).verdict, Verdict::not_applicable);
  EXPECT_EQ(zones(Script().write("c1", 0, 9, "").read("c2", 0, 9, "")).verdict,
            Verdict::not_applicable);
  EXPECT_EQ(zones(Script().append("c1", 0, 9, "").read("c2", 0, 9, "")).verdict,
            Verdict::not_applicable);
}

TEST(Zones, treat_a_cas_of_equal_values_as_a_read) {
  expect_proof(Script().write("c1", 0, 1, "1").cas("c2", 2, 3, "1", "1").read("c3", 4, 5, "1"));
  EXPECT_EQ(zones(Script().write("c1", 0, 1, "1").cas("c2", 2, 3, "2", "2")).verdict,
            Verdict::not_linearizable);
}

TEST(Zones, place_a_failed_cas_without_output) {
  Script script;
  script.write("c1", 0, 1, "1").write("c2", 4, 5, "2");
  script.cas_failed_without_output("c3", 2, 4, "1", "x")
      .cas_failed_without_output("c3", 6, 7, "1", "y");
  expect_proof(script);
  // The key held "1" all the time, unless a write that no operation observed took effect. Zones
  // cannot decide.
  EXPECT_EQ(zones(Script().write("c1", 0, 1, "1").cas_failed_without_output("c2", 2, 3, "1", "x"))
                .verdict,
            Verdict::not_applicable);
  // A violation that does not involve the failed cas is still found.
  EXPECT_EQ(zones(Script()
                      .write("c1", 0, 1, "1")
                      .cas_failed_without_output("c2", 2, 3, "1", "x")
                      .read("c2", 4, 5, ""))
                .verdict,
            Verdict::not_linearizable);
}

// The unobserved append may produce the value that the cas expected.
TEST(Zones, do_not_place_a_failed_cas_after_an_ambiguous_append) {
  Script script;
  script.append("c1", 0, 1, "a;")
      .append("c1", 2, 3, "b;")
      .cas_failed_without_output("c2", 4, 5, "a;b;", "x");
  EXPECT_EQ(zones(script).verdict, Verdict::not_applicable);
}

TEST(Zones, report_few_operations) {
  Script script;
  std::string text;
  for (int i = 0; i < 20; ++i) {
    const std::string token = "x" + std::to_string(i) + ";";
    script.append("c1", 10 * i, 10 * i + 1, token);
    text += token;
    script.read("c2", 10 * i + 2, 10 * i + 3, text);
  }
  expect_proof(script);
  script.write("c3", 204, 205, "w").read("c2", 206, 207, text);
  const CheckerResult result = zones(script);
  EXPECT_EQ(result.verdict, Verdict::not_linearizable);
  EXPECT_LE(result.operations.size(), 4U);
  EXPECT_THAT(result.operations, testing::IsSupersetOf({40U, 41U}));
  EXPECT_THAT(result.order, IsEmpty());
}

}  // namespace
}  // namespace linearizability
