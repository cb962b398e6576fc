// SPDX-License-Identifier: Apache-2.0
// The commands for finished runs: check, logs and ls.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <thread>

#include <gmock/gmock.h>

#include "orchestrator/commands/check.h"
#include "orchestrator/commands/logs.h"
#include "orchestrator/commands/ls.h"
#include "orchestrator/report/result.h"
#include "proxy/wire/log_line.h"
#include "tests/unit/orchestrator/checks/run_folder.h"

namespace commands {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

struct Output {
  int exit_code = 0;
  std::string out;
  std::string err;
};

template <class Command>
Output run(Command&& command) {
  Output output;
  testing::internal::CaptureStdout();
  testing::internal::CaptureStderr();
  output.exit_code = command();
  output.out = testing::internal::GetCapturedStdout();
  output.err = testing::internal::GetCapturedStderr();
  return output;
}

class CommandsTest : public testing::Test {
 protected:
  CommandsTest() { tell_healthy_run(run_); }

  Output check(bool json = false) {
    return run(
        [&] { return commands::check({.run = run_.write(), .no_color = true, .json = json}); });
  }
  Output logs(LogsOptions options) {
    options.run = run_.write();
    return run([&] { return commands::logs(options); });
  }

  checks::RunFolder run_;
};

TEST_F(CommandsTest, check_gives_the_same_verdict_again) {
  const Output first = check();
  EXPECT_EQ(first.exit_code, 0);
  EXPECT_THAT(first.out, AllOf(HasSubstr("  pass     election_safety"), HasSubstr("\npass: ")));
  EXPECT_EQ(check().out, first.out);
}

TEST_F(CommandsTest, check_returns_the_exit_code_of_the_verdict) {
  run_.node(1).bytes("gone\n");
  EXPECT_EQ(check().exit_code, 2);
  run_.node(2).lead({"n2", "n3"});
  const Output failed = check();
  EXPECT_EQ(failed.exit_code, 1);
  EXPECT_THAT(
      failed.out,
      HasSubstr("run it again: ./squall run 'a b.yaml' --seed 7\ncommit: 0123456789ab-dirty\n"));
}

TEST_F(CommandsTest, check_prints_the_result_as_json) {
  EXPECT_EQ(check(true).out, report::result_json(checks::judge(fs::canonical(run_.write()))));
}

TEST_F(CommandsTest, check_without_a_run_is_a_usage_error) {
  for (const fs::path& path : {fs::path("/nonexistent"), fs::temp_directory_path()}) {
    const Output output = run([&] { return commands::check({.run = path}); });
    EXPECT_EQ(output.exit_code, 4);
    EXPECT_THAT(output.err, HasSubstr(path.string()));
    EXPECT_EQ(output.out, "");
  }
}

TEST_F(CommandsTest, logs_merges_all_nodes_by_time) {
  const Output output = logs({});
  EXPECT_EQ(output.exit_code, 0);
  double last = 0;
  std::size_t lines = 0;
  for (std::size_t at = 0; at < output.out.size(); at = output.out.find('\n', at) + 1, ++lines) {
    if (output.out[at + 8] == ' ') continue;  // the end of a long text
    const double time = std::stod(output.out.substr(at, 9));
    EXPECT_GE(time, last);
    last = time;
  }
  EXPECT_GT(lines, 50u);
  EXPECT_LT(output.out.find("becomes leader of term 1"), output.out.find("---- n3 killed"));
  EXPECT_LT(output.out.find("---- n3 killed"), output.out.find("n3.2   start  starts"));
  EXPECT_THAT(output.out, HasSubstr("client invokes "));
}

TEST_F(CommandsTest, logs_filters_by_node_and_event) {
  LogsOptions options;
  options.words.nodes = {"n3"};
  options.words.events = {"vote_granted", "node_killed"};
  const Output output = logs(options);
  EXPECT_THAT(output.out, AllOf(HasSubstr("grants its vote to n1"), HasSubstr("n3 killed"),
                                Not(HasSubstr("n2  ")), Not(HasSubstr("applies"))));
}

TEST_F(CommandsTest, logs_uses_colours_in_a_pipe_only_if_asked_to) {
  EXPECT_THAT(logs({}).out, Not(HasSubstr("\x1b")));
  LogsOptions options;
  options.color = true;
  EXPECT_THAT(logs(options).out, HasSubstr("\x1b["));
  options.no_color = true;
  EXPECT_THAT(logs(options).out, Not(HasSubstr("\x1b")));
}

TEST_F(CommandsTest, logs_of_an_unknown_run_or_node_is_a_usage_error) {
  LogsOptions options;
  options.words.nodes = {"n9"};
  EXPECT_EQ(logs(options).exit_code, 4);
  options.run = "/nonexistent";
  EXPECT_EQ(run([&] { return commands::logs(options); }).exit_code, 4);
}

TEST_F(CommandsTest, logs_of_an_unknown_event_lists_the_events) {
  LogsOptions options;
  options.words.events = {"applied", "nosuch"};
  const Output output = logs(options);
  EXPECT_EQ(output.exit_code, 4);
  EXPECT_EQ(output.out, "");
  EXPECT_THAT(output.err,
              AllOf(HasSubstr("no event 'nosuch'; the events are answered_late, append_rejected,"),
                    HasSubstr(" run_started, ")));
}

TEST_F(CommandsTest, logs_reports_a_damaged_line) {
  run_.node(2).bytes("gone\n");
  const Output output = logs({});
  EXPECT_EQ(output.exit_code, 0);
  EXPECT_THAT(output.err, HasSubstr("nodes/n2.jsonl:15: the line does not end with"));
  EXPECT_THAT(output.out, HasSubstr("start  stops"));
}

TEST_F(CommandsTest, logs_shows_the_lines_around_a_place) {
  LogsOptions options;
  options.words.around = "nodes/n1.jsonl:6";
  options.context = 1;
  const std::string out = logs(options).out;
  EXPECT_EQ(std::count(out.begin(), out.end(), '\n'), 3) << out;
  EXPECT_THAT(out, HasSubstr("becomes leader of term 1"));
}

TEST_F(CommandsTest, logs_prints_json_with_the_line_of_the_evidence) {
  LogsOptions options;
  options.json = true;
  options.words.events = {"role_changed"};
  const std::string out = logs(options).out;
  EXPECT_THAT(out, testing::StartsWith("{\"t\":0."));
  EXPECT_THAT(out, HasSubstr("\"file\":\"nodes/n1.jsonl\",\"line\":6,\"who\":\"n1\","));
  EXPECT_THAT(out, HasSubstr("\"evidence\":{\"time\":"));
}

TEST_F(CommandsTest, logs_says_that_nothing_matches) {
  LogsOptions options;
  options.words.grep = "no such text";
  const Output output = logs(options);
  EXPECT_EQ(output.exit_code, 0);
  EXPECT_EQ(output.err, "squall logs: no event matches\n");
}

TEST_F(CommandsTest, logs_explains_an_entry_an_election_and_an_operation) {
  const auto why = [this](const char* question) {
    LogsOptions options;
    options.why = question;
    const Output output = logs(options);
    return output.exit_code == 0 ? output.out : output.err;
  };
  EXPECT_THAT(why("n2:2"), HasSubstr("Entry 2 of term 1 is c1/1, "));
  EXPECT_THAT(why("c1/1"), HasSubstr("Entry 2 of term 1 is c1/1, "));
  EXPECT_THAT(why("term=1"), HasSubstr("n1 won the election of term 1 "));
  EXPECT_EQ(why("n2:99"), "squall logs: n2 never appended an entry 99: its last one is 4\n");
  EXPECT_EQ(why("c9/1"), "squall logs: the run has no client c9\n");
  EXPECT_EQ(why("term=9"), "squall logs: no node reached term 9: the last one is 1\n");
}

TEST_F(CommandsTest, logs_follows_a_run_until_it_has_a_result) {
  const fs::path folder = run_.write();
  std::ifstream log(folder / "faults.jsonl");
  const auto lines = std::count(std::istreambuf_iterator<char>(log), {}, '\n');
  std::string line;
  proxy::append_log_line(
      line,
      R"({"time":"2000-01-01T00:00:09.000000Z","mono_us":9000000,"event":"step","number":2,)"
      R"("text":"the last step"})",
      static_cast<std::uint64_t>(lines) + 1);
  std::thread writer([&] {
    std::ofstream(folder / "faults.jsonl", std::ios::app) << line << std::flush;
    std::ofstream(folder / "result.json") << "{}\n";
  });
  const Output output = run([&] { return commands::logs({.run = folder, .follow = true}); });
  writer.join();
  EXPECT_THAT(output.out, HasSubstr("step 2: the last step\n"));
}

TEST_F(CommandsTest, ls_lists_the_newest_run_first) {
  const fs::path runs = run_.write() / "runs";
  const fs::path old_run = runs / "healthy" / "20261121T000000Z-7";
  const fs::path new_run = runs / "other" / "20261122T000000Z-9";
  fs::create_directories(old_run);
  fs::create_directories(new_run);
  std::ofstream(old_run / "faults.jsonl") << "";
  report::write_result(old_run, run_.judge());
  std::ofstream(new_run / "scenario.yaml") << "";
  fs::create_directory_symlink("other/20261122T000000Z-9", runs / "latest");
  const Output output = run([&] { return commands::ls({.folder = runs, .no_color = true}); });
  EXPECT_EQ(output.exit_code, 0);
  EXPECT_EQ(output.out,
            "time              scenario  seed  seconds  verdict\n"
            "20261122T000000Z  other        9           unfinished\n"
            "20261121T000000Z  healthy      7      0.1  pass\n");
  EXPECT_EQ(run([] { return commands::ls({.folder = "/nonexistent"}); }).exit_code, 4);
}

TEST_F(CommandsTest, ls_names_the_failed_check_on_eighty_columns) {
  const fs::path runs = run_.write() / "runs";
  const fs::path folder = runs / "x" / "20261121T000000Z-7";
  fs::create_directories(folder);
  std::ofstream(folder / "faults.jsonl") << "";
  run_.node(2).lead({"n2", "n3"});
  checks::Result result = run_.judge();
  result.scenario = "a name\n" + std::string(90, 'x');
  report::write_result(folder, result);
  const Output output = run([&] { return commands::ls({.folder = runs, .no_color = true}); });
  EXPECT_THAT(output.out, HasSubstr("a name\\nxxx"));
  EXPECT_THAT(output.out, HasSubstr("...     7      0.1  fail election_safety\n"));
  for (std::size_t at = 0; at < output.out.size(); at = output.out.find('\n', at) + 1)
    EXPECT_LE(output.out.find('\n', at) - at, 80u);
}

TEST_F(CommandsTest, logs_escapes_control_characters) {
  run_.fault("step", R"("number":1,"text":"a\u001b[31m\n     0.000  n1  forged")");
  const std::string out = logs({}).out;
  EXPECT_THAT(out, HasSubstr("step 1: a\\x1b[31m\\n"));
  EXPECT_THAT(out, Not(HasSubstr("\x1b")));
}

}  // namespace
}  // namespace commands
