// SPDX-License-Identifier: Apache-2.0
// The data of suite.html. tests/page/suite_test.mjs tries the page in a browser.
#include "orchestrator/engine/suite/suite_page.h"

#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "node/client/reply_shapes.h"
#include "orchestrator/engine/suite/survey_findings.h"
#include "orchestrator/report/html/page.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace engine::suite_page {
namespace {

using nlohmann::json;

RunRecord run_of(const std::string& path, int exit_code) {
  RunRecord run{
      .path = path, .scenario = path, .run_again = "squall run " + path, .topic = "elections"};
  run.figures.exit_code = exit_code;
  if (exit_code == kFail) run.broken = {{"no_crash.crashed", "<img src=x>"}};
  return run;
}

json page_of(const RunRecords& runs, const RunOptions& options = {}) {
  return json::parse(suite_page_data({runs, {}, kFail}, {}, options, {}))["suite"];
}

TEST(SuitePage, keeps_the_text_of_users_inert_and_links_only_to_what_exists) {
  const cluster::TemporaryFolder out;
  RunRecord failed = run_of("a\xff", kFail);
  failed.folder = out.path() / "a b";
  failed.proof.message = "no order\nc1 put";
  std::filesystem::create_directory(failed.folder);
  std::ofstream(failed.folder + "/report.html") << '\n';
  RunRecord passed = run_of("c", kPass);
  passed.folder = out.path() / "gone";
  RunOptions options;
  options.out = out.path();
  json page = page_of({passed, failed}, options);
  EXPECT_THAT(report::html_page({page.dump()}), testing::Not(testing::HasSubstr("<img src=x")));
  EXPECT_EQ(page["cases"][0]["path"], "a\\xff");
  EXPECT_EQ(page["cases"][0]["kept"]["folder"], "a b");
  EXPECT_EQ(page["cases"][0]["kept"]["has_page"], true);
  EXPECT_TRUE(page["cases"][1]["kept"].is_null());
  EXPECT_EQ(page["causes"][0]["message"], failed.proof.message);
}

TEST(SuitePage, a_grid_has_the_parts_of_its_file_in_their_order) {
  const cluster::TemporaryFolder folder;
  std::ofstream(folder.path() / "f.yaml") << "parts: {how: {z: {}, a: {}}, when: {x: {}, y: {}}}\n";
  const RunRecords runs{run_of(folder.path() / "f/a-y.yaml", kFail),
                        run_of(folder.path() / "f/z-y.yaml", kPass)};
  EXPECT_TRUE(has_combinations({{runs[0].path, {}}, {runs[1].path, {}}}));
  EXPECT_FALSE(has_combinations({ScenarioFile{runs[0].path, {}}}));
  json page = page_of(runs);
  EXPECT_EQ(page["grids"][0]["dimensions"][0]["parts"], json::array({"z", "a"}));
  EXPECT_EQ(page["cases"][0]["parts"], json::array({"a", "y"}));
}

TEST(SuitePage, a_plot_has_only_figures_that_were_measured) {
  RunRecords runs(3, run_of("a", kPass));
  runs[0].varied = runs[1].varied = {"v=one"};
  runs[0].figures.service.failover_seconds = 1;
  runs[1].figures.service.failover_seconds = 3;
  runs[2].varied = {"v=other"};
  runs[2].variant = 1;
  json settings = page_of(runs)["comparison"]["settings"];
  EXPECT_EQ(settings[0]["values"][0]["text"], "2.00 ± 1.41");
  for (RunRecord& run : runs)
    run.figures.service.p99_ms = 0.034;
  EXPECT_EQ(page_of(runs)["comparison"]["settings"][0]["values"][4]["text"], "0.034 ± 0.000");
  EXPECT_TRUE(settings[1]["values"][0]["mean"].is_null());
}

TEST(SuitePage, a_point_that_only_a_failed_run_has_reached_is_not_called_unreached) {
  RunRecord failed = run_of("a", kFail);
  failed.figures.reached[checks::Point::vote_after_restart] = 1;
  std::vector<std::string> reached;
  for (json& rule : page_of({failed})["rules"]) {
    for (json& point : rule["points"])
      if (point["in_any_run"] == true) reached.push_back(point["id"]);
  }
  EXPECT_THAT(reached, testing::ElementsAre("vote.after_restart"));
}

TEST(SuitePage, a_delete_that_has_one_reply_for_any_key_has_one_row) {
  using node::client::Meaning;
  const auto rows_for = [](const char* condition_without_key) {
    node::client::ReplyShapes::Sample done("delete", Meaning::done, {true, {}, "ok"}, {});
    auto unmatched = done;
    done.condition = "ok";
    unmatched.meaning = Meaning::unmatched;
    unmatched.condition = condition_without_key;
    return survey_findings("kind",
                           {.samples = {done.word(), done.word(), unmatched.word()}})["replies"]
        .size();
  };
  EXPECT_EQ(rows_for("ok"), 1U);
  EXPECT_EQ(rows_for("absent"), 2U);
}

}  // namespace
}  // namespace engine::suite_page
