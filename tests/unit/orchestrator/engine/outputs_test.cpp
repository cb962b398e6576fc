// SPDX-License-Identifier: Apache-2.0
// The way from a workload's check to the result, the console and the page.
#include <filesystem>
#include <fstream>

#include "orchestrator/engine/suite/suite_report.h"
#include "orchestrator/report/account.h"
#include "orchestrator/report/html/page_data.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/sentence.h"
#include "tests/unit/orchestrator/workloads/written_run.h"

namespace workloads {
namespace {

WrittenRun run_that_loses_a_write(const node::Promises& promises) {
  WrittenRun run("set", promises);
  run.invoke("c1", OpKind::add, "s1", {.element = "<b>\n"});
  run.answer("c1");
  run.power_loss();
  run.invoke("final", OpKind::read_set, "s1");
  run.answer("final");
  return run;
}

TEST(WorkloadOutputs, a_violation_needs_whole_evidence_that_makes_sense) {
  WrittenRun run = run_that_loses_a_write({});
  EXPECT_EQ(run.result().verdict, Verdict::fail);
  EXPECT_EQ(run.result().lines.front().line, 4);
  EXPECT_EQ(run.result({.whole = false}).verdict, Verdict::unknown);
  std::get<evidence::Operation>(run.events.back()).value = "{}";
  EXPECT_EQ(run.result().verdict, Verdict::unknown);
  EXPECT_THAT(run.result().message, StartsWith("the reply of final/1 needs 'elements'"));
}

TEST(WorkloadOutputs, an_amount_is_stored_and_shown) {
  constexpr const char* kAmount = "as documented: 1 of 1 acknowledged writes lost";
  Result result;
  result.checks = {run_that_loses_a_write({.survives_power_loss = false}).result()};
  result.verdict = overall(result.checks);
  ASSERT_EQ(result.verdict, Verdict::pass);
  EXPECT_THAT(report::short_account(result, {}, false), HasSubstr(kAmount));
  EXPECT_THAT(report::full_account(result, {}, false), HasSubstr(kAmount));

  std::string folder = testing::TempDir() + "squall-amounts-XXXXXX";
  ASSERT_NE(::mkdtemp(folder.data()), nullptr);
  report::write_result(folder, result);
  const auto stored = report::read_result(folder);
  std::string json;
  std::getline(std::ifstream(folder + "/result.json"), json, '\0');
  std::filesystem::remove_all(folder);
  EXPECT_THAT(json,
              HasSubstr(R"("excused":[{"rule":"set.lost_write","excuse":"power_loss","count":1,)"
                        R"("fault":"the power loss of n2","file":"faults.jsonl","line":)"));
  engine::RunRecord record{"set.yaml", "set"};
  record.figures.exit_code = engine::kPass;
  record.documented = report::documented_text(stored.value().documented);
  EXPECT_EQ(record.documented, report::documented_text(result.checks[0].documented));
  EXPECT_THAT(engine::lab_line(record, false), HasSubstr(kAmount));
  EXPECT_THAT(engine::junit_xml({record}), HasSubstr(std::string("<system-out>") + kAmount));
}

TEST(WorkloadOutputs, the_page_gets_a_picture_and_readable_operations) {
  report::PageData data("", {});
  const WrittenRun run = run_that_loses_a_write({});
  for (const WrittenRun::Event& event : run.events)
    std::visit([&](const auto& one) { data.add(&one); }, event);
  EXPECT_THAT(data.json(), AllOf(HasSubstr(R"("lanes":["lost: 1"])"), HasSubstr(R"("tone":[4])"),
                                 HasSubstr(R"("label":["<b>\\n"])"),
                                 HasSubstr(R"(read_set \"s1\" gets 0 elements)")));
}

TEST(WorkloadOutputs, the_logs_have_a_sentence_for_each_operation) {
  WrittenRun run("locks");
  const std::vector<node::TxnStep> steps{{true, "t1", "e"},
                                         {false, "t2", "", {"a", "b", "c", "d"}}};
  run.invoke("c1", OpKind::txn, "t1", {.txn = steps});
  run.answer("c1", {.txn = steps});
  run.invoke("c2", OpKind::acquire, "l1", {.owner = "o", .ttl_ms = 1000});
  run.refuse("c2");
  run.invoke("c3", OpKind::watch, "w1", {.stream = 2, .after = 6});
  run.answer("c3", {.events = {{7, "v"}}});
  std::vector<std::string> sentences;
  for (const WrittenRun::Event& event : run.events) {
    if (const auto* operation = std::get_if<evidence::Operation>(&event))
      sentences.push_back(report::sentence(*operation));
  }
  EXPECT_THAT(sentences,
              ElementsAre(R"(invokes txn, append "e" to "t1", read "t2")",
                          R"(txn on n1 succeeds, append "e" to "t1", read "t2" [... "b" "c" "d"])",
                          R"(invokes acquire of "l1", for 1000 ms)",
                          R"(acquire of "l1" fails: the lock is held)",
                          R"(invokes watch of "w1", stream 2 after revision 6)",
                          R"(watch of "w1" on n1 succeeds, 1 event [7:"v"])"));
}

}  // namespace
}  // namespace workloads
