// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/result.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>

#include <gmock/gmock.h>

#include "orchestrator/report/account.h"
#include "tests/unit/orchestrator/checks/run_folder.h"

namespace report {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines(1);
  for (const char c : text) {
    if (c == '\n') {
      lines.emplace_back();
    } else {
      lines.back() += c;
    }
  }
  return lines;
}

class ResultTest : public testing::Test {
 protected:
  ResultTest() { tell_healthy_run(run_); }

  std::string table(bool colour = false) const {
    return full_account(run_.judge(), run_.write(), colour);
  }

  checks::RunFolder run_;
};

TEST_F(ResultTest, written_to_disk_is_read_back) {
  run_.node(2).lead({"n2", "n3"});
  const checks::Result result = run_.judge();
  write_result(run_.write(), result);
  const auto summary = read_result(run_.write());
  ASSERT_TRUE(summary);
  EXPECT_EQ(summary->verdict, checks::Verdict::fail);
  EXPECT_EQ(summary->scenario, "healthy");
  EXPECT_EQ(summary->seed, 7u);
  EXPECT_DOUBLE_EQ(summary->seconds, result.numbers.seconds);
}

TEST_F(ResultTest, has_the_documented_json_fields) {
  run_.node(2).lead({"n2", "n3"});
  const std::string json = result_json(run_.judge());
  EXPECT_THAT(json, HasSubstr("{\"verdict\":\"fail\",\"checks\":[{\"name\":\"election_safety\","
                              "\"verdict\":\"fail\",\"saw\":\"1 leader in 1 term, 3 votes\","
                              "\"message\":\"Election Safety"));
  EXPECT_THAT(json, HasSubstr("\"lines\":[{\"file\":\"nodes/n2.jsonl\",\"line\":15},"
                              "{\"file\":\"nodes/n1.jsonl\",\"line\":6}]"));
  EXPECT_THAT(json, HasSubstr("\"peers\":3,\"messages\":20,\"bytes\":900,\"committed\":4}"));
}

TEST_F(ResultTest, missing_or_malformed_is_not_read) {
  EXPECT_FALSE(read_result(run_.write()));
  std::ofstream(run_.write() / "result.json") << "{\"verdict\":\"splendid\"}\n";
  EXPECT_FALSE(read_result(run_.write()));
}

TEST_F(ResultTest, that_cannot_be_written_throws) {
  EXPECT_THROW(write_result("/nonexistent", run_.judge()), std::runtime_error);
}

TEST_F(ResultTest, table_has_an_entry_per_check) {
  const std::string text = table();
  EXPECT_THAT(text,
              HasSubstr("  pass     election_safety              1 leader in 1 term, 3 votes\n"));
  const std::vector<std::string> lines = lines_of(text);
  const auto begins_a_check = [](const std::string& line) {
    return line.size() > 2 && line[2] != ' ' && !line.starts_with("  note ");
  };
  EXPECT_EQ(static_cast<std::size_t>(std::count_if(lines.begin(), lines.end(), begins_a_check)),
            run_.judge().checks.size());
  EXPECT_THAT(text, Not(HasSubstr("\x1b")));
  EXPECT_THAT(table(true), HasSubstr("\x1b[32mpass   \x1b[0m"));
}

TEST_F(ResultTest, table_shows_the_lines_around_a_violation) {
  run_.node(2).lead({"n2", "n3"});
  const std::string text = table();
  EXPECT_THAT(text, AllOf(HasSubstr("  nodes/n2.jsonl:15\n"), HasSubstr("  nodes/n1.jsonl:6\n")));
  EXPECT_THAT(text, HasSubstr("  >     15"));
  EXPECT_THAT(text, HasSubstr("becomes leader of term 1 (votes n2 n3), log up to 4\n"));
  EXPECT_THAT(text, HasSubstr("  >      6"));
  for (const std::string& line : lines_of(text))
    EXPECT_LE(line.size(), 80u) << line;
}

TEST_F(ResultTest, table_shows_the_log_of_the_node_that_gave_a_wrong_answer) {
  run_.history("invoke c2/2 get k1");
  run_.history("ok c2/2 get k1", R"("value":"","log_index":1,"term":1,"node":"n3")");
  const std::string text = table();
  EXPECT_THAT(text, HasSubstr("  fail     no_stale_read"));
  EXPECT_THAT(text, AllOf(HasSubstr("  history.jsonl:"), HasSubstr("  nodes/n3.jsonl:")));
}

TEST_F(ResultTest, table_shows_the_logs_of_the_nodes_involved) {
  run_.node(1).append({15}).persist().commit(5, R"("n1":5,"n2":0,"n3":5)");
  const std::string text = table();
  EXPECT_THAT(text, HasSubstr("  fail     acknowledged_when_durable"));
  EXPECT_THAT(text, AllOf(HasSubstr("  nodes/n1.jsonl:"), HasSubstr("  nodes/n3.jsonl:")));
  EXPECT_THAT(text, testing::Not(HasSubstr("  nodes/n2.jsonl:")));
}

TEST_F(ResultTest, shows_the_neighbours_of_a_wrong_line_once) {
  // Two checks name the last line of the history.
  run_.history("invoke c2/2 get k1");
  run_.history("ok c2/2 get k1", R"("value":"","log_index":1,"term":1,"node":"n3")");
  const std::string text = table();
  EXPECT_THAT(text, AllOf(HasSubstr("  fail     no_stale_read.old_state, at "),
                          HasSubstr("  fail     monotonic_sessions.went_back, at ")));
  std::set<std::string> neighbours;
  for (const std::string& line : lines_of(text)) {
    if (line.starts_with("       ") && line.find("invokes") != line.npos) {
      EXPECT_TRUE(neighbours.insert(line).second) << line;
    }
  }
  EXPECT_GT(neighbours.size(), 1u);
}

TEST_F(ResultTest, names_the_message_that_caused_the_wrong_step) {
  run_.node(2).line(
      "vote_granted",
      R"("candidate":"n3","candidate_term":1,"pre_vote":false,"cause":{"kind":"message",)"
      R"("msg_id":"n3.2.93","src":"n3","type":"request_vote","term":1,"last_log_index":9,)"
      R"("last_log_term":1,"transfer":false},"before":{"term":1,"voted_for":"n1"})");
  EXPECT_THAT(table(), HasSubstr("on request_vote n3.2.93: term 1, last entry 9 of term 1\n"));
}

TEST_F(ResultTest, short_account_begins_with_the_first_wrong_step) {
  run_.node(2).lead({"n2", "n3"});
  run_.node(1).append({15}).persist().commit(5, R"("n1":5,"n2":0,"n3":5)");
  const std::string text = short_account(run_.judge(), run_.write(), false, kLeastAccount);
  EXPECT_THAT(text, testing::StartsWith("  fail     election_safety.two_leaders, at "));
  EXPECT_LE(lines_of(text).size() - 1, kLeastAccount) << text;
  EXPECT_THAT(text, HasSubstr("\n  fail     acknowledged_when_durable.early_ack, at "));
  EXPECT_EQ(reason_for(run_.judge(), run_.write()).where, "nodes/n2.jsonl:15");
}

TEST_F(ResultTest, a_wrong_message_is_the_cause_before_a_symptom_but_not_before_a_crash) {
  const auto failure = [](const char* check, std::uint32_t line) {
    return checks::CheckResult{
        check, checks::Verdict::fail, "", "", {{evidence::file_of(raft::NodeId{1}), line}}};
  };
  checks::Result result;
  result.verdict = checks::Verdict::fail;
  result.operations.wire.messages = 1;
  result.checks = {failure("election_safety", 8), failure("commit_safety", 6),
                   failure("acknowledged_writes_survive", 2)};
  EXPECT_EQ(reason_for(result, run_.write()).check, "commit_safety");
  result.checks.push_back(failure("no_crash", 4));
  EXPECT_EQ(reason_for(result, run_.write()).check, "no_crash");
}

TEST_F(ResultTest, table_gives_the_reason_for_unknown) {
  run_.node(2).bytes("gone\n");
  EXPECT_THAT(table(),
              AllOf(HasSubstr("  unknown  evidence "),
                    HasSubstr("           nodes/n2.jsonl:15: the line does not end with")));
}

}  // namespace
}  // namespace report
