// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/summary.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/engine/suite/hopeless.h"

namespace engine {
namespace {

using checks::Point;
using testing::ElementsAre, testing::Field, testing::HasSubstr, testing::Not;

RunRecord run_that_breaks(const std::string& path, const std::vector<std::string>& rules) {
  RunRecord run{
      .path = path, .scenario = path, .run_again = "squall run " + path, .topic = "elections"};
  run.figures.exit_code = rules.empty() ? kPass : kFail;
  for (const std::string& rule : rules)
    run.broken.push_back({rule});
  return run;
}

SuiteSummary::RuleRow row_with(const SuiteSummary& summary, Point point) {
  return *std::ranges::find_if(summary.rules, [point](const auto& row) {
    return std::ranges::contains(row.rule->situations, point, &checks::Situation::point);
  });
}

auto in_runs(const std::string& text, std::uint64_t runs) {
  return testing::FieldsAre(text, runs);
}

// Tier: default.
TEST(SuiteSummary, stalls_with_one_clue_are_one_cause_and_follow_safety) {
  RunRecords runs{run_that_breaks("a", {"liveness.unavailable"}),
                  run_that_breaks("b", {"expectations.unmet"}),
                  run_that_breaks("c", {"convergence.no_service"}),
                  run_that_breaks("d", {"election_safety.two_votes"}),
                  run_that_breaks("e", {"liveness.unavailable"})};
  runs[0].proof.clue = runs[1].proof.clue = runs[2].proof.clue = "no_campaign";
  runs[4].proof.clue = "lagging";
  runs[1].figures.named[Point::conflict_replaced] = runs[1].figures.reached[Point::restart_log] = 1;
  const SuiteSummary summary(runs, {}, kFail);
  ASSERT_THAT(summary.causes,
              ElementsAre(Field(&FailureCause::signature, "election_safety.two_votes"),
                          Field(&FailureCause::count, 3), Field(&FailureCause::count, 1)));
  EXPECT_FALSE(row_with(summary, Point::conflict_replaced).is_in_doubt());
  EXPECT_TRUE(row_with(SuiteSummary({runs[1]}, {}, kFail), Point::conflict_replaced).is_in_doubt());
}

// Tier: default.
TEST(SuiteSummary, a_stale_message_proves_its_rule_only_in_a_run_that_aims_at_it) {
  const Point late = checks::find_point("append_entries_reply.leader_older").value();
  RunRecords runs{run_that_breaks("a", {}), run_that_breaks("b", {})};
  runs[0].figures.reached[Point::stale_append] = 8'000;
  EXPECT_FALSE(row_with(SuiteSummary(runs, {}, kPass), Point::stale_append).has_held());
  runs[1].figures.named[late] = runs[1].figures.reached[late] = 1;
  EXPECT_EQ(row_with(SuiteSummary(runs, {}, kPass), Point::stale_append).held, 1);
}

// Tier: default.
TEST(SuiteSummary, a_cell_is_impossible_only_if_its_scenario_has_tried) {
  RunRecord run = run_that_breaks("a", {});
  const Point first = checks::all_cells()[0].point;
  EXPECT_TRUE(HandlerTable::of({run}).states.empty());
  run.figures.named[first] = 1;
  EXPECT_EQ(HandlerTable::of({run}).states.at(0), HandlerTable::kNotReached);
  run.figures.is_skipped = true;
  EXPECT_EQ(HandlerTable::of({run}).states.at(0), HandlerTable::kNotReached);
  run.check = "points";
  EXPECT_EQ(HandlerTable::of({run}).states.at(0), HandlerTable::kImpossible);
  EXPECT_EQ(HandlerTable::of({run}).states.at(1), HandlerTable::kNotReached);
  run.figures.reached[first] = 1;
  EXPECT_EQ(HandlerTable::of({run}).states.at(0), HandlerTable::kReached);
}

// Tier: default.
TEST(SuiteSummary, the_same_rules_in_another_order_are_one_cause) {
  const std::string order = "linearizable.no_order";
  const std::string twice = "only_written_values.repeated_write";
  EXPECT_THAT(
      causes_among({run_that_breaks("a", {order, twice}), run_that_breaks("b", {twice, order})}),
      ElementsAre(Field(&FailureCause::count, 2)));
}

// Tier: default.
TEST(SuiteSummary, a_signal_takes_no_failure_away) {
  RunRecord run = run_that_breaks("a", {"election_safety.two_votes"});
  run.figures.exit_code = kSignalled + 2;
  EXPECT_EQ(SuiteSummary({run}, {}, run.exit_code()).cases.at(0).outcome, SuiteSummary::kFailed);
}

// Tier: default.
TEST(SuiteSummary, a_suite_stops_at_its_second_run_that_is_too_slow) {
  RunRecord slow{.path = "a", .scenario = "a"};
  slow.figures.was_too_slow = true;
  EXPECT_EQ(why_hopeless({slow}), "");
  EXPECT_NE(why_hopeless({slow, run_that_breaks("b", {}), slow}), "");
}

// Tier: default.
TEST(SuiteSummary, a_suite_is_hopeless_only_if_no_cluster_has_formed) {
  RunRecord unformed{.path = "a", .scenario = "a", .system = "mine"};
  unformed.figures = {.exit_code = kUnknown, .has_begun = false};
  EXPECT_EQ(why_hopeless(RunRecords(3, unformed)), "");
  RunRecords runs(4, unformed);
  EXPECT_NE(why_hopeless(runs), "");
  runs.front().figures.has_begun = true;
  EXPECT_EQ(why_hopeless(runs), "");
}

// Tier: default.
TEST(SuiteSummary, a_run_has_one_cause_and_its_other_rules_are_listed_under_it) {
  const std::string first = "election_safety.vote_not_durable";
  const SuiteSummary summary(
      {run_that_breaks("a", {first, "set.lost_write", "expectations.unmet"}),
       run_that_breaks("b", {first}), run_that_breaks("c", {first, "expectations.unmet"}),
       run_that_breaks("d", {"set.lost_write"})},
      {}, kFail);
  ASSERT_THAT(summary.causes,
              ElementsAre(Field(&FailureCause::count, 3), Field(&FailureCause::count, 1)));
  EXPECT_EQ(summary.causes[0].example.path, "b");
  EXPECT_THAT(summary.causes[0].consequences,
              ElementsAre(in_runs("expectations.unmet", 2), in_runs("set.lost_write", 1)));
  for (const std::string& text : {summary_text(summary, true), summary_markdown(summary)})
    EXPECT_THAT(text, HasSubstr("expectations.unmet"));
}

// Tier: default.
TEST(SuiteSummary, an_exception_is_counted_under_the_failures_that_follow_it) {
  RunRecords runs(3, run_that_breaks("a", {"liveness.no_leader"}));
  runs[1].exceptions = runs[2].exceptions = {"KeyError, at server.py:12"};
  const SuiteSummary summary(runs, {}, kFail);
  EXPECT_THAT(summary.causes.at(0).exceptions, ElementsAre(in_runs(runs[1].exceptions[0], 2)));
  for (const std::string& text :
       {summary_text(summary, true), summary_markdown(summary), junit_xml(runs)})
    EXPECT_THAT(text, HasSubstr(runs[1].exceptions[0]));
}

// Tier: default.
TEST(SuiteSummary, only_a_rule_of_the_checks_violates_one_of_raft) {
  RunRecord held = run_that_breaks("a", {"election_safety.two_votes"});
  held.figures.reached[Point::log_older_term] = held.figures.reached[Point::log_longer_but_older] =
      2;
  RunRecord missed = run_that_breaks("b", {"expectations.unmet"});
  missed.figures.named[Point::commit_old_term] = missed.figures.reached[Point::commit_old_term] = 1;
  const SuiteSummary summary({held, missed}, {}, kFail);
  EXPECT_EQ(row_with(summary, Point::log_older_term).held, 2U);
  EXPECT_EQ(row_with(summary, Point::vote_rival).violations, 1U);
  EXPECT_EQ(row_with(summary, Point::commit_old_term).violations, 0U);
  EXPECT_EQ(row_with(summary, Point::commit_old_term).held, 0U);
  EXPECT_TRUE(row_with(summary, Point::commit_old_term).is_in_doubt());
}

// Tier: default.
TEST(SuiteSummary, a_rule_has_not_held_if_a_scenario_that_aims_at_it_failed) {
  RunRecord passed = run_that_breaks("a", {});
  passed.figures.reached[Point::follower_unchecked_tail] = 3;
  EXPECT_TRUE(
      row_with(SuiteSummary({passed}, {}, kPass), Point::follower_unchecked_tail).has_held());
  for (const char* rule : {"acknowledged_writes_survive.lost_write", "commit_safety.no_quorum"}) {
    RunRecord failed = run_that_breaks("b", {rule});
    failed.figures.named[Point::follower_unchecked_tail] = 1;
    const auto row =
        row_with(SuiteSummary({passed, failed}, {}, kFail), Point::follower_unchecked_tail);
    EXPECT_FALSE(row.has_held()) << rule;
    EXPECT_TRUE(row.is_in_doubt()) << rule;
  }
}

// Tier: default.
TEST(SuiteSummary, a_missed_point_matters_only_if_no_run_exercises_its_rule) {
  RunRecord missed = run_that_breaks("a", {});
  missed.figures.exit_code = kUnknown;
  missed.figures.is_not_reached = true;
  EXPECT_EQ(SuiteSummary({missed, missed}, {}, kPass).exit_code, kUnknown);
  missed.figures.named[Point::term_leader_yields] = 1;
  RunRecord other = run_that_breaks("b", {});
  other.figures.reached[Point::election_won] = 1;
  EXPECT_EQ(SuiteSummary({missed, other}, {}, kPass).exit_code, kUnknown);
  other.figures.reached[Point::term_candidate_yields] = 1;
  const SuiteSummary whole({missed, other}, {}, kPass);
  EXPECT_EQ(whole.exit_code, kPass);
  EXPECT_EQ(whole.totals[SuiteSummary::kNotReached], 1U);
  EXPECT_EQ(whole.totals[SuiteSummary::kPassed], 1U);
}

// Tier: default.
TEST(SuiteSummary, a_scenario_that_was_not_reached_comes_with_its_reason) {
  RunRecord missed = run_that_breaks("a", {});
  missed.figures.exit_code = kUnknown;
  missed.figures.is_not_reached = true;
  missed.message = "REASON";
  for (const bool is_brief : {false, true})
    EXPECT_THAT(summary_text(SuiteSummary({missed}, {}, kPass), is_brief), HasSubstr("REASON"));
}

// Tier: default.
TEST(SuiteSummary, the_total_has_each_scenario_that_was_to_run) {
  RunRecord refused = run_that_breaks("b", {});
  refused.figures.exit_code = kUnknown;
  refused.figures.is_skipped = true;
  SuiteSummary summary({run_that_breaks("a", {}), refused}, {{"c", "c", "reason", "other"}}, kPass);
  summary.not_run = 2;
  EXPECT_THAT(summary.score(), testing::StartsWith("1 of 4 "));
}

// Tier: default.
TEST(SuiteSummary, skips_are_folded_by_key_and_those_without_one_come_last) {
  std::vector<SkippedScenario> skipped;
  for (const char* keys : {"", "", "", "`wire`", "`fixed`", "`fixed`"})
    skipped.push_back({std::to_string(skipped.size()), "name", "reason", "other", keys});
  using Skips = SuiteSummary::Skips;
  EXPECT_THAT(SuiteSummary({}, skipped, kPass).skips,
              ElementsAre(Field(&Skips::keys, "`fixed`"), Field(&Skips::keys, "`wire`"),
                          Field(&Skips::count, 3)));
}

}  // namespace
}  // namespace engine
