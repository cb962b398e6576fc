// SPDX-License-Identifier: Apache-2.0
// `squall run` with simulated clusters.
#include <fstream>
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/commands/run.h"
#include "orchestrator/engine/output/run_again.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace commands {
namespace {

namespace fs = std::filesystem;
using cluster::TemporaryFolder;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kGood = R"(version: 1
name: good
cluster: {nodes: 3}
steps:
  - wait_for: {leader: stable, timeout: 5s}
)";
constexpr const char* kFailing = R"(version: 1
name: failing
cluster: {nodes: 3}
steps:
  - wait_for: {applied: {log_index: 99, at_least: 3}, timeout: 100ms}
)";

class RunAndSoakTest : public testing::Test {
 protected:
  std::string write(const std::string& name, const std::string& text) {
    fs::create_directories((folder_.path() / name).parent_path());
    std::ofstream(folder_.path() / name) << text;
    return (folder_.path() / name).string();
  }
  engine::RunOptions options(std::vector<std::string> paths) {
    engine::RunOptions options;
    options.paths = std::move(paths);
    options.simulate = true;
    options.out = folder_.path() / "runs";
    return options;
  }
  int go(const engine::RunOptions& options) {
    return captured([&] { return commands::run(options); });
  }
  template <class Command>
  int captured(Command command) {
    testing::internal::CaptureStderr();
    testing::internal::CaptureStdout();
    const int code = command();
    errors_ = testing::internal::GetCapturedStderr();
    json_ = testing::internal::GetCapturedStdout();
    // With --json the account goes to stderr.
    prose_ = json_.starts_with('{') ? errors_ : json_;
    return code;
  }
  bool ran() const { return fs::exists(folder_.path() / "runs"); }

  TemporaryFolder folder_;
  std::string prose_;
  std::string errors_;
  std::string json_;
};

TEST_F(RunAndSoakTest, run_returns_the_exit_code_of_the_worst_run) {
  const std::string good = write("a.yaml", kGood);
  const std::string failing = write("b.yaml", kFailing);
  EXPECT_EQ(go(options({good})), 0);
  EXPECT_EQ(go(options({failing, good})), 1);
  EXPECT_THAT(prose_, HasSubstr("1 of 2 passed"));
  EXPECT_EQ(engine::worse(2, 1), 1);
  EXPECT_EQ(engine::worse(1, 3), 3);
  EXPECT_EQ(engine::worse(130, 3), 130);
  EXPECT_EQ(engine::worse(0, 2), 2);
}

TEST_F(RunAndSoakTest, a_failure_prints_the_command_that_repeats_it) {
  const std::string failing = write("a b.yaml", kFailing);
  engine::RunOptions seeded = options({failing});
  seeded.seed = 77;
  seeded.commit = "0a1b-dirty";
  go(seeded);
  EXPECT_THAT(prose_, HasSubstr("reproduce it: ./squall run --simulate '" + failing +
                                "' --seed 77\ncommit: 0a1b-dirty\n"));
  EXPECT_THAT(prose_, HasSubstr("FAIL  failing"));
  EXPECT_EQ(errors_, "");
}

TEST_F(RunAndSoakTest, a_failure_is_told_once_and_ends_with_its_rule) {
  go(options({write("a.yaml", kFailing)}));
  ASSERT_THAT(prose_, HasSubstr("Expected: "));
  EXPECT_EQ(prose_.find("Expected: "), prose_.rfind("Expected: "));
  EXPECT_THAT(prose_, testing::ContainsRegex("\nrule: expectations[.][a-z_]+\n$"));
}

// A long name, many events, and several checks that fail.
TEST_F(RunAndSoakTest, a_failure_fills_at_most_sixty_lines_of_eighty_columns) {
  std::ifstream in(SQUALL_SOURCE_DIR "/tests/scenarios/must_fail/lease_on_a_late_clock.yaml");
  std::string text;
  for (std::string line; std::getline(in, line);) {
    text += (line.starts_with("name:") ? "name: " + std::string(60, 'x') : line) + '\n';
    if (line == "steps:") text += "  - repeat: {times: 40, steps: [{agree: {nodes: 1}}]}\n";
  }
  ASSERT_EQ(go(options({write("a.yaml", text)})), 1) << errors_ << prose_;
  std::size_t rows = 0;
  for (std::size_t begin = 0, end; (end = prose_.find('\n', begin)) != prose_.npos;
       begin = end + 1) {
    const std::string line = prose_.substr(begin, end - begin);
    rows += std::max<std::size_t>((line.size() + 79) / 80, 1);
    const bool has_path = line.find(folder_.path().filename().string()) != line.npos;
    EXPECT_TRUE(line.size() <= 80 || has_path) << line;
  }
  EXPECT_LE(rows, 60u) << prose_;
  EXPECT_THAT(prose_, HasSubstr("max_clock_drift,"));
  EXPECT_LT(prose_.find("\n  > "), prose_.find("Later, perhaps as a consequence")) << prose_;
}

TEST_F(RunAndSoakTest, filter_matches_the_beginning_of_a_word) {
  write("suite/availability.yaml", kGood);
  engine::RunOptions filtered = options({write("suite/lab_4a.yaml", kGood)});
  filtered.paths = {(folder_.path() / "suite").string()};
  filtered.filter = "lab";
  EXPECT_EQ(go(filtered), 0);
  EXPECT_THAT(prose_, Not(HasSubstr("of 2 passed")));
  filtered.filter = "4a";
  EXPECT_EQ(go(filtered), 0);
  filtered.filter = "ability";
  EXPECT_EQ(go(filtered), 5);
}

TEST_F(RunAndSoakTest, tag_chooses_scenarios) {
  engine::RunOptions tagged =
      options({write("a.yaml", std::string(kGood) + "tags: [reads, quick]\n")});
  tagged.tags = {"slow", "reads"};
  EXPECT_EQ(go(tagged), 0);
  tagged.tags = {"read"};
  EXPECT_EQ(go(tagged), 5);
}

// The scenario's folder and the link `latest` would have the same name.
TEST_F(RunAndSoakTest, a_scenario_named_latest_keeps_its_verdict) {
  std::string failing = kFailing;
  failing.replace(failing.find("failing"), 7, "latest");
  const engine::RunOptions named = options({write("a.yaml", failing)});
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(go(named), 1);
    const fs::path latest = folder_.path() / "runs" / "latest";
    EXPECT_TRUE(fs::is_symlink(latest));
    std::ifstream result(latest / "result.json");
    std::string text;
    std::getline(result, text);
    EXPECT_THAT(text, HasSubstr(R"({"verdict":"fail")"));
  }
}

TEST_F(RunAndSoakTest, a_folder_named_latest_is_only_a_warning) {
  fs::create_directories(folder_.path() / "runs" / "latest");
  EXPECT_EQ(go(options({write("a.yaml", kFailing)})), 1);
  EXPECT_THAT(errors_, HasSubstr("warning: the link 'latest' was not updated"));
  EXPECT_THAT(prose_, HasSubstr("FAIL  failing"));
  EXPECT_EQ(go(options({write("a.yaml", kGood)})), 0);
}

TEST_F(RunAndSoakTest, repeat_ends_with_a_table_of_the_seeds_that_failed) {
  engine::RunOptions repeated = options({write("a.yaml", kFailing)});
  repeated.repeat = 2;
  repeated.seed = 10;
  EXPECT_EQ(go(repeated), 1);
  EXPECT_THAT(prose_, HasSubstr("0 of 2 passed\n"
                                "  seed  verdict  check                        scenario\n"
                                "    10  FAIL     expectations                 failing\n"
                                "    11  FAIL     expectations                 failing\n"));
}

TEST_F(RunAndSoakTest, a_name_cannot_forge_a_line) {
  std::string forging = kGood;
  forging.replace(forging.find("good"), 4, "\"a\\nPASS  b\\e[31m\"");
  EXPECT_EQ(go(options({write("a.yaml", forging)})), 0);
  EXPECT_THAT(prose_, HasSubstr("PASS  a\\nPASS  b\\x1b[31m"));
  EXPECT_THAT(prose_, Not(HasSubstr("\nPASS  b")));
  EXPECT_THAT(prose_, Not(HasSubstr("\x1b")));
}

TEST_F(RunAndSoakTest, run_reads_all_files_before_it_starts_the_first) {
  const std::string good = write("a.yaml", kGood);
  const std::string bad = write("b.yaml", "version: 1\nnme: x\n");
  EXPECT_EQ(go(options({good, bad})), 4);
  EXPECT_THAT(errors_, HasSubstr("b.yaml:2:1: "));
  EXPECT_FALSE(ran());
}

TEST_F(RunAndSoakTest, run_finds_the_scenarios_in_a_folder) {
  write("suite/z.yaml", kGood);
  write("suite/deep/a.yaml", kGood);
  write("suite/notes.txt", "no scenario");
  EXPECT_EQ(go(options({(folder_.path() / "suite").string()})), 0);
  EXPECT_THAT(prose_, HasSubstr("2 of 2 passed"));
}

TEST_F(RunAndSoakTest, run_has_an_exit_code_for_a_filter_without_match) {
  engine::RunOptions filtered = options({write("a.yaml", kGood)});
  filtered.filter = "nothing of the kind";
  EXPECT_EQ(go(filtered), 5);
  EXPECT_EQ(go(options({(folder_.path() / "not there").string()})), 4);
}

TEST_F(RunAndSoakTest, repeat_counts_the_seed_up) {
  engine::RunOptions repeated = options({write("a.yaml", kGood)});
  repeated.repeat = 3;
  repeated.seed = 10;
  EXPECT_EQ(go(repeated), 0);
  EXPECT_THAT(prose_, HasSubstr("seed 12"));
  EXPECT_THAT(prose_, HasSubstr("3 of 3 passed"));
}

TEST_F(RunAndSoakTest, until_fail_ends_at_the_first_run_that_does_not_pass) {
  engine::RunOptions until = options({write("a.yaml", kFailing)});
  until.until_fail = true;
  EXPECT_EQ(go(until), 1);
  EXPECT_THAT(prose_, HasSubstr("\n0 of 1 passed\n"));
}

TEST_F(RunAndSoakTest, json_ends_with_the_result) {
  engine::RunOptions asked = options({write("a.yaml", kGood)});
  asked.json = true;
  go(asked);
  EXPECT_THAT(json_, HasSubstr(R"("event":"run_started")"));
  const std::string last = json_.substr(json_.rfind("\n", json_.size() - 2) + 1);
  EXPECT_THAT(last, HasSubstr(R"("event":"result","scenario":"good")"));
  EXPECT_THAT(last, HasSubstr(R"("verdict":"pass")"));
}

TEST_F(RunAndSoakTest, repeat_goes_on_after_the_largest_seed) {
  engine::RunOptions repeated = options({write("a.yaml", kGood)});
  repeated.repeat = 3;
  repeated.seed = 18'446'744'073'709'551'614U;
  EXPECT_EQ(go(repeated), 0);
  EXPECT_THAT(prose_, HasSubstr("3 of 3 passed"));
}

TEST(ShellQuoted, quotes_words_with_spaces_or_quotes_only) {
  EXPECT_EQ(engine::shell_quoted("scenarios/first_light.yaml"), "scenarios/first_light.yaml");
  EXPECT_EQ(engine::shell_quoted("a b"), "'a b'");
  EXPECT_EQ(engine::shell_quoted("it's"), "'it'\\''s'");
  EXPECT_EQ(engine::shell_quoted(""), "''");
  EXPECT_EQ(engine::shell_quoted_path("-rf.yaml"), "./-rf.yaml");
  EXPECT_EQ(engine::shell_quoted("a\nb'c.yaml"), "$'a\\012b\\'c.yaml'");
}

}  // namespace
}  // namespace commands
