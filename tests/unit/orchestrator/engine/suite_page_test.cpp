// SPDX-License-Identifier: Apache-2.0
// The texts of suite.html. tests/page/suite_test.mjs tries it in a browser.
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/client/reply_shapes.h"
#include "orchestrator/engine/suite/page/comparison_plot.h"
#include "orchestrator/engine/suite/page/summary_page.h"
#include "orchestrator/engine/suite/page/survey_findings.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace engine::suite_page {
namespace {

using testing::AllOf, testing::ElementsAre, testing::FieldsAre, testing::HasSubstr, testing::Not;

constexpr const char* kHostile = "<img src=x>";

RunRecord run_of(const std::string& path, int exit_code) {
  RunRecord run{
      .path = path, .scenario = path, .run_again = "squall run " + path, .topic = "elections"};
  run.figures.exit_code = exit_code;
  if (exit_code == kFail)
    run.broken = {{"no_crash.crashed", kHostile}, {"no_crash.hung", kHostile}};
  return run;
}

std::string page_of(const SuiteSummary& summary, const Background& background = {}) {
  return summary_page(summary, background, {"simulated", "c"});
}

TEST(SuitePage, keeps_the_text_of_users_inert_and_links_only_to_what_exists) {
  const cluster::TemporaryFolder out;
  RunRecord run = run_of("<b>a", kFail);
  run.system = kHostile;
  run.exceptions = {kHostile};
  run.folder = out.path() / "a \"b\"";
  std::filesystem::create_directory(run.folder);
  std::ofstream(run.folder + "/report.html") << '\n';
  RunRecord passed = run_of("c", kPass);
  passed.folder = out.path() / "<img>";
  SuiteSummary summary({run, passed}, {}, kFail);
  summary.run_failures = run.run_again;
  RunOptions options;
  options.out = out.path();
  Background background = background_of(summary, {}, options);
  background.descriptions["c"] = kHostile;
  const std::string page = page_of(summary, background);
  EXPECT_THAT(page, Not(HasSubstr("<img")));
  EXPECT_THAT(page, Not(HasSubstr("<b>a")));
  EXPECT_THAT(page, HasSubstr(R"(href="./a%20%22b%22/report.html")"));
  EXPECT_THAT(page, Not(HasSubstr(R"(href="./%3C)")));
  EXPECT_THAT(page, HasSubstr("<code>squall run c</code>"));
  EXPECT_THAT(page, HasSubstr("1970-01-01"));
  EXPECT_LT(page.find(R"(<tr data-status="failed")"), page.find(R"(<tr data-status="passed")"));
}

TEST(SuitePage, what_stands_between_backticks_is_code) {
  EXPECT_EQ(prose("<`<`, `b` `"), "&#60;<code>&#60;</code>, <code>b</code> &#96;");
}

TEST(SuitePage, a_diagram_keeps_its_lines) {
  RunRecord run = run_of("a", kFail);
  run.proof.message = "no order\nc1 put\nc2 get";
  EXPECT_THAT(page_of({{run}, {}, kFail}), HasSubstr("c1 put\nc2 get"));
}

TEST(SuitePage, a_grid_has_the_parts_of_its_file_and_counts_the_failures_of_each) {
  const cluster::TemporaryFolder folder;
  std::ofstream(folder.path() / "f.yaml") << "parts: {how: {z: {}, a: {}}, when: {x: {}, y: {}}}\n";
  const auto in_file = [&](const char* name) { return folder.path() / "f" / name; };
  const SuiteSummary summary(
      {run_of(in_file("a-y.yaml"), kFail), run_of(in_file("z-y.yaml"), kPass),
       run_of(in_file("z-renamed.yaml"), kPass)},
      {}, kFail);
  const Background background = background_of(summary, {}, {});
  ASSERT_EQ(background.combined.size(), 1U);
  EXPECT_THAT(background.combined[0].combinations,
              ElementsAre(FieldsAre(0, ElementsAre(1, 1)), FieldsAre(2, ElementsAre(0, 1))));
  EXPECT_THAT(page_of(summary, background),
              AllOf(HasSubstr("<span>z</span><span>a <small>1 of 1 failed"),
                    HasSubstr("<span>x</span><span>y <small>1 of 2 failed"),
                    HasSubstr(R"(<i style="grid-row: 3">×</i><i style="grid-row: 6">×</i>)")));
}

TEST(SuitePage, an_axis_ends_at_the_next_round_number) {
  EXPECT_DOUBLE_EQ(end_of_axis(0), 1);
  EXPECT_DOUBLE_EQ(end_of_axis(0.031), 0.04);
  EXPECT_DOUBLE_EQ(end_of_axis(200), 200);
  EXPECT_DOUBLE_EQ(end_of_axis(801), 1000);
}

TEST(SuitePage, a_plot_has_the_numbers_of_the_table_and_only_figures_that_were_measured) {
  RunRecords runs(3, run_of("a", kPass));
  runs[0].varied = runs[1].varied = {std::string("v=") + kHostile};
  runs[0].figures.service.failover_seconds = 1;
  runs[1].figures.service.failover_seconds = 3;
  runs[2].varied = {"v=other"};
  runs[2].variant = 1;
  EXPECT_THAT(side_by_side(comparison_of(runs)).html,
              AllOf(HasSubstr(">2.00 ± 1.41</text>"), HasSubstr("<td>2.00 ± 1.41"),
                    HasSubstr(R"(class="mean" width="33.0%")"), Not(HasSubstr("<div>other")),
                    Not(HasSubstr("<figcaption>outage")), Not(HasSubstr("<img"))));
}

TEST(SuitePage, a_point_that_only_a_failed_run_has_reached_is_not_called_unreached) {
  RunRecord failed = run_of("a", kFail);
  failed.figures.reached[checks::Point::vote_after_restart] = 1;
  EXPECT_THAT(page_of(SuiteSummary({failed}, {}, kFail)),
              AllOf(Not(HasSubstr("<code>vote.after_restart</code> never")),
                    HasSubstr("<code>vote.rival</code> never")));
}

TEST(SuitePage, a_delete_that_has_one_reply_for_any_key_has_one_row) {
  using node::client::Meaning;
  const auto rows_for = [](const char* condition_without_key) {
    node::client::ReplyShapes::Sample done("delete", Meaning::done, {true, {}, "ok"}, {});
    auto unmatched = done;
    done.condition = "ok";
    unmatched.meaning = Meaning::unmatched;
    unmatched.condition = condition_without_key;
    const std::string html =
        survey_findings({{"kind", {.samples = {done.word(), unmatched.word()}}}}).html;
    return html.find("<td>delete") == html.rfind("<td>delete") ? 1 : 2;
  };
  EXPECT_EQ(rows_for("ok"), 1);
  EXPECT_EQ(rows_for("absent"), 2);
}

TEST(SuitePage, a_survey_shows_what_its_controls_have_decided) {
  node::client::ReplyShapes::Sample reply("write", node::client::Meaning::done, {true, {}, "ok"},
                                          {});
  reply.condition = kHostile;
  reply.decisive = "copies";
  reply.least = 2;
  WireSurvey survey{.notes = {kHostile}, .samples = {reply.word(), reply.word()}};
  survey.wire.rpc.mapping["request_vote"]["term"] = kHostile;
  survey.wire.rpc.confirmed.denials = {"NOPE"};
  survey.experiments.harmless = {"acknowledged_when_durable.early_ack"};
  const std::string html = survey_findings({{kHostile, survey}}).html;
  EXPECT_THAT(html, AllOf(HasSubstr("at least 2"), HasSubstr("<code>NOPE"), HasSubstr("early_ack"),
                          HasSubstr("request_vote"), Not(HasSubstr("<img"))));
  EXPECT_EQ(html.find("<td>write"), html.rfind("<td>write"));
  EXPECT_EQ(survey_findings({{"silent", {}}}).html, "");
}

}  // namespace
}  // namespace engine::suite_page
