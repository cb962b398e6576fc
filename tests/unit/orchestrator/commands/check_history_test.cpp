// SPDX-License-Identifier: Apache-2.0
// The output and the exit code of `squall check-history`.
#include "orchestrator/commands/check_history.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <unistd.h>

#include "proxy/wire/log_line.h"

namespace commands {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

class CheckHistoryTest : public testing::Test {
 protected:
  ~CheckHistoryTest() override { std::filesystem::remove_all(folder_); }

  // Creates a file in the test's folder.
  std::filesystem::path file(const std::string& name, const std::string& text) {
    const std::filesystem::path path = folder_ / name;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path) << text;
    return path;
  }
  int run(const std::string& history) {
    options_.files = {file("history", history)};
    return run();
  }
  int run() {
    testing::internal::CaptureStdout();
    testing::internal::CaptureStderr();
    const int exit_code = check_history(options_);
    out_ = testing::internal::GetCapturedStdout();
    err_ = testing::internal::GetCapturedStderr();
    return exit_code;
  }

  std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / ("squall-check-history-" + std::to_string(getpid()));
  CheckHistoryOptions options_{.no_color = true};
  std::string out_;
  std::string err_;
};

const std::string kWrite = "[0 :invoke :write 1]\n[0 :ok :write 1]\n";

TEST_F(CheckHistoryTest, a_linearizable_history_passes) {
  EXPECT_EQ(run(kWrite + "[1 :invoke :read nil]\n[1 :ok :read 1]\n[2 :invoke :write 2]\n"), 0);
  EXPECT_THAT(out_, AllOf(StartsWith("register, 3 operations by 3 clients on 1 key, 1 of unknown "
                                     "outcome\n"),
                          HasSubstr("  zones            1              3  linearizable\n"),
                          HasSubstr("\npass: ")));
  EXPECT_THAT(err_, IsEmpty());
}

TEST_F(CheckHistoryTest, a_violation_is_drawn) {
  EXPECT_EQ(run(kWrite + "[1 :invoke :read nil]\n[1 :ok :read nil]\n"), 1);
  EXPECT_THAT(out_, AllOf(HasSubstr("key register is not linearizable\n"), HasSubstr("|--read"),
                          HasSubstr("line 1"), HasSubstr("\nfail: ")));
  std::istringstream lines(out_);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("fail: ")) continue;  // contains the path of the temporary file
    EXPECT_LE(line.size(), 80U) << line;
  }
}

// Each value is written twice, so only the search can decide the history.
std::string hard_history() {
  std::string text;
  for (int client = 0; client < 20; ++client)
    text += "[" + std::to_string(client) + " :invoke :write " + std::to_string(client / 2) + "]\n";
  for (int reader = 20; reader < 40; ++reader) {
    const std::string process = std::to_string(reader);
    text += "[" + process + " :invoke :read nil]\n[" + process + " :ok :read " +
            std::to_string((reader * 7) % 10) + "]\n";
  }
  return text;
}

TEST_F(CheckHistoryTest, a_spent_budget_is_unknown) {
  EXPECT_EQ(run(hard_history()), 0);
  EXPECT_THAT(out_, HasSubstr("  search           1             40  linearizable\n"));
  options_.check.configurations = 1;
  EXPECT_EQ(run(hard_history()), 2);
  EXPECT_THAT(out_, AllOf(HasSubstr("1 key unknown (register): "), HasSubstr("\nunknown: ")));
}

TEST_F(CheckHistoryTest, an_empty_history_is_unknown) {
  EXPECT_EQ(run(""), 2);
  EXPECT_THAT(out_, AllOf(HasSubstr("the history has no operations\n"), HasSubstr("\nunknown: ")));
}

TEST_F(CheckHistoryTest, a_history_without_known_outcomes_is_unknown) {
  EXPECT_EQ(run("[0 :invoke :write 1]\n[1 :invoke :write 2]\n[1 :info :write 2]\n"), 2);
  EXPECT_THAT(out_,
              AllOf(HasSubstr("no operation has a known outcome\n"), HasSubstr("\nunknown: ")));
}

TEST_F(CheckHistoryTest, values_are_printed_as_in_the_file) {
  EXPECT_EQ(run(kWrite + "[1 :invoke :write \"\"]\n[1 :ok :write \"\"]\n"
                         "[1 :invoke :read nil]\n[1 :ok :read nil]\n"),
            1);
  EXPECT_THAT(out_, HasSubstr("|--read nil--|"));
}

TEST_F(CheckHistoryTest, a_malformed_history_is_reported_with_its_line) {
  EXPECT_EQ(run(kWrite + "[0 :ok :write 1]\n"), 4);
  EXPECT_EQ(err_, "squall check-history: " + options_.files[0].string() +
                      ":3: process 0 has no pending operation\n");
  EXPECT_THAT(out_, IsEmpty());
  options_.files = {"/nonexistent/history"};
  EXPECT_EQ(run(), 4);
  EXPECT_EQ(err_, "squall check-history: /nonexistent/history: No such file or directory\n");
}

TEST_F(CheckHistoryTest, an_initial_value_is_suggested) {
  const std::string reads = "[1 :invoke :read nil]\n[1 :ok :read \"a b\"]\n";
  EXPECT_EQ(run(reads + kWrite), 1);
  EXPECT_THAT(out_, AllOf(HasSubstr("add --initial '\"a b\"'"),
                          testing::ContainsRegex("is then.linearizable")));
  options_.read.initial = "\"a b\"";
  EXPECT_EQ(run(reads + kWrite), 0);
  EXPECT_THAT(out_, HasSubstr("\n  initial value \"a b\"\n"));
  options_.read.initial.reset();
  EXPECT_EQ(run(reads + kWrite + "[1 :invoke :write \"a b\"]\n[1 :ok :write \"a b\"]\n"), 1);
  EXPECT_THAT(out_, HasSubstr("--initial")) << "a later write does not explain the read";
  EXPECT_EQ(run(reads + kWrite + reads), 1);
  EXPECT_THAT(out_, Not(HasSubstr("--initial"))) << "it would not help";
  EXPECT_EQ(run(kWrite + "[1 :invoke :read nil]\n[1 :ok :read nil]\n"), 1);
  EXPECT_THAT(out_, Not(HasSubstr("--initial")));
}

TEST_F(CheckHistoryTest, keys_and_values_in_any_script_are_shown) {
  const std::string put = ":f :put, :key \"ключ\", :value \"a\\n\\u001b[31mred 日本語\"}\n";
  const std::string get = ":f :get, :key \"ключ\", :value nil}\n";
  EXPECT_EQ(run("{:process 0, :type :invoke, " + put + "{:process 0, :type :ok, " + put +
                "{:process 1, :type :invoke, " + get + "{:process 1, :type :ok, " + get),
            1);
  EXPECT_THAT(out_, AllOf(HasSubstr("key ключ is not linearizable\n"), Not(HasSubstr("\x1b")),
                          HasSubstr("write \"a\\n\\x1b[31mred 日本語\"")));
}

TEST_F(CheckHistoryTest, several_files_make_a_table) {
  const std::string stale = kWrite + "[1 :invoke :read nil]\n[1 :ok :read nil]\n";
  const auto good = file("good", kWrite);
  const auto bad = file("bad\n", stale);
  const auto empty = file("empty", "");
  const auto broken = file("broken", "nonsense");
  options_.files = {good, bad, empty, broken};
  EXPECT_EQ(run(), 1);
  EXPECT_THAT(out_, AllOf(HasSubstr("pass     register          1"), HasSubstr("/bad\\n\n"),
                          HasSubstr("4 files, 1 pass, 1 fail, 1 unknown, 1 not read\n"),
                          HasSubstr("broken:1: `nonsense` is not an operation")));
  options_.files = {good, empty, broken};
  EXPECT_EQ(run(), 4);
  options_.files = {good, empty};
  EXPECT_EQ(run(), 2);
  options_.files = {good, good};
  EXPECT_EQ(run(), 0);
  options_.json = true;
  EXPECT_EQ(run(), 0);
  EXPECT_EQ(std::count(out_.begin(), out_.end(), '\n'), 2);
}

TEST_F(CheckHistoryTest, a_folder_contains_one_history) {
  file("run/history.jsonl", R"({"event":"invoke","client":"c1","request":1,"op":"get","key":"k"})");
  options_.files = {folder_ / "run"};
  EXPECT_EQ(run(), 2);
  EXPECT_THAT(out_, StartsWith("kv, 0 operations"));
  const auto record = [](const char* input, const char* output, int call) {
    return fmt::format(
        R"({{"Input":{{"Type":{}}},"Call":{},"Output":{{{},"Revision":2}},"Return":{}}})", input,
        call, output, call + 1);
  };
  file("etcd/client-1/operations.json",
       record(R"("txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation",)"
              R"("Put":{"Key":"k","Value":{"Value":"v"}}}]})",
              R"("Txn":{"Results":[{}]})", 1));
  const auto reads = file("etcd/client-2/operations.json",
                          record(R"("range","Range":{"Start":"k"})",
                                 R"("Range":{"KVs":[{"Key":"k","Value":{"Value":"v"}}]})", 3));
  options_.files = {folder_ / "etcd"};
  EXPECT_EQ(run(), 0);
  EXPECT_THAT(out_, StartsWith("cas, 2 operations by 2 clients on 1 key"));
  options_.files = {reads};
  EXPECT_EQ(run(), 4) << "alone it would have a read of a value that nobody wrote";
  EXPECT_THAT(err_, HasSubstr("this is one of 2 clients"));
}

TEST_F(CheckHistoryTest, json_is_one_line) {
  options_.json = true;
  EXPECT_EQ(run(kWrite + "[1 :invoke :read nil]\n[1 :ok :read nil]\n[2 :invoke :read nil]\n"), 1);
  EXPECT_EQ(std::count(out_.begin(), out_.end(), '\n'), 1);
  EXPECT_THAT(out_, AllOf(StartsWith(R"({"verdict":"fail","file":)"),
                          HasSubstr(R"("operations":2,"clients":3,"keys":1,"unknown_outcomes":0,)"
                                    R"("left_out":1,)"),
                          HasSubstr(R"("tiers":[{"tier":"zones","ruling":"not linearizable",)"),
                          HasSubstr(R"("not_proven":[{"key":"register","operations":2,)")));
}

// The answers are linearizable, but not in the order of the log indices.
TEST_F(CheckHistoryTest, a_log_order_that_contradicts_the_answers_is_reported) {
  const auto put = [](const std::string& client, const std::string& value, int log_index) {
    const std::string head = R"(,"client":")" + client + R"(","request":1,"op":"put","key":"k")";
    return R"({"event":"invoke")" + head + R"(,"value":")" + value + "\"}\n" + R"({"event":"ok")" +
           head + R"(,"log_index":)" + std::to_string(log_index) + "}\n";
  };
  EXPECT_EQ(run(put("c1", "a", 2) + put("c2", "b", 1)), 0);
  EXPECT_THAT(out_, AllOf(HasSubstr("key k: the order of the log does not explain the answers: "),
                          HasSubstr("  zones"), HasSubstr("\npass: ")));
  EXPECT_EQ(run(put("c1", "a", 1) + put("c2", "b", 2)), 0);
  EXPECT_THAT(out_, AllOf(HasSubstr("  witness"), Not(HasSubstr("does not explain"))));
}

TEST_F(CheckHistoryTest, all_parts_of_a_long_log_are_read) {
  file("run/history.jsonl.0001", kWrite);
  const auto last = file("run/history.jsonl", "[1 :invoke :read nil]\n[1 :ok :read 1]\n");
  for (const auto& path : {last, last.parent_path()}) {
    options_.files = {path};
    EXPECT_EQ(run(), 0) << out_ << err_;
    EXPECT_THAT(out_, HasSubstr("2 operations"));
  }
}

TEST_F(CheckHistoryTest, missing_lines_of_a_run_are_reported) {
  const std::string get =
      R"({"time":"t","mono_us":1,"client":"c1","request":1,"op":"get","key":"k",)";
  std::string text;
  proxy::append_log_line(text, get + R"("event":"invoke"})", 1);
  proxy::append_log_line(text, get + R"("event":"ok","value":"c2.1"})", 4);
  run(text);
  EXPECT_THAT(out_, HasSubstr("Line 2 is not the one")) << err_;
}

}  // namespace
}  // namespace commands
