// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <csignal>
#include <fstream>
#include <iterator>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <pty.h>
#include <sys/wait.h>
#include <unistd.h>

#include "orchestrator/engine/suite/suite_progress.h"
#include "orchestrator/engine/suite/suite_report.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace commands {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class ManyRuns : public testing::Test {
 protected:
  ManyRuns() {
    write("good", "tags: [quick, sound]\nsteps:\n  - sleep: 20s\n  - agree: {nodes: 3}\n");
    write("bad", "steps:\n  - agree: {nodes: 3}\n  - expect: {leader: none}\n");
    write("vain", "steps:\n  - restart: n1\n");
  }
  void write(const std::string& name, const std::string& keys) {
    std::ofstream(folder_.path() / (name + ".yaml")) << "version: 1\nname: " << name << "\n"
                                                     << keys;
  }
  std::string read(const std::string& name) {
    std::ifstream file(folder_.path() / name);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  std::string command(const std::string& arguments) {
    return fmt::format("cd '{}' && XDG_CACHE_HOME=\"$PWD/cache\" GITHUB_ACTIONS={} exec '{}' {}",
                       folder_.path().string(), on_github_, SQUALL_BINARY, arguments);
  }
  // Returns the exit code; out_ has stdout.
  int squall(const std::string& arguments) {
    const int status = std::system(command(arguments + " >out 2>errors").c_str());
    out_ = read("out");
    return WEXITSTATUS(status);
  }

  cluster::TemporaryFolder folder_;
  bool on_github_ = false;
  std::string out_;
};

TEST_F(ManyRuns, get_a_line_each_and_the_first_failure_its_account) {
  EXPECT_EQ(squall("run --simulate vain.yaml bad.yaml good.yaml --repeat 2"), engine::kFail);
  EXPECT_THAT(out_,
              ContainsRegex("Passed -- +20\\.[0-9] +3 +[0-9]+ +[0-9]+ +[0-9]+  good, seed 2\n"));
  EXPECT_THAT(out_, HasSubstr("squall run --simulate bad.yaml --seed 1"));
  EXPECT_EQ(out_.find("reproduce it"), out_.rfind("reproduce it"));
  EXPECT_THAT(out_, ContainsRegex("good +2/2 +20\\.[0-9] ± 0\\.[0-9]"));
  EXPECT_THAT(out_, ContainsRegex("2 of 6 passed\n.* 2  FAIL +expectations +bad\n"));
  EXPECT_THAT(out_, Not(HasSubstr("::error")));
  EXPECT_THAT(read("errors"), testing::MatchesRegex("vain.yaml:4:5: warning: [^\n]*\n"));
}

TEST_F(ManyRuns, with_fail_fast_end_at_the_first_failure_that_is_not_known) {
  const std::string run = "run --simulate --jobs 1 --json --fail-fast vain.yaml bad.yaml vain.yaml";
  EXPECT_EQ(squall(run), engine::kFail);
  EXPECT_THAT(out_, HasSubstr(R"({"event":"summary","runs":2,)"));
  EXPECT_EQ(squall(run + " --known 'when bad.yaml: expectations.unmet'"), engine::kUnknown);
  EXPECT_THAT(out_, HasSubstr(R"({"event":"summary","runs":3,)"));
}

TEST_F(ManyRuns, begin_with_what_failed_last_time) {
  const auto runs_until_failure = [this] {
    EXPECT_EQ(squall("run --simulate --jobs 1 --json --fail-fast --keep never ."), engine::kFail);
    const std::string key = R"({"event":"summary","runs":)";
    return std::stoi(out_.substr(out_.find(key) + key.size()));
  };
  write("bad", "steps:\n  - sleep: 30s\n  - expect: {leader: none}\n");
  EXPECT_EQ(runs_until_failure(), 3);
  EXPECT_EQ(runs_until_failure(), 1);
  // A damaged cache costs only the order.
  for (const auto& file :
       std::filesystem::directory_iterator(folder_.path() / "cache/squall/suites"))
    std::ofstream(file.path()) << std::string(40, '\xff');
  EXPECT_EQ(runs_until_failure(), 3);
}

TEST_F(ManyRuns, and_soaks_end_when_their_reader_has_gone) {
  write("short", "steps:\n  - agree: {nodes: 3}\n");
  for (const char* endless : {"run --simulate --json --until-fail short.yaml",
                              "soak --simulate --json --seeds 1000000"}) {
    const std::string line =
        fmt::format("({}); echo $? >'{}/code'", command(endless), folder_.path().string());
    EXPECT_EQ(std::system(fmt::format("({}) 2>/dev/null | head -1 >/dev/null", line).c_str()), 0);
    EXPECT_EQ(std::stoi(read("code")), engine::kSignalled + SIGPIPE) << endless;
  }
}

TEST_F(ManyRuns, that_lose_their_reader_report_no_pass) {
  const std::string run = command("run --simulate --json --repeat 9999 --markdown s.md good.yaml");
  EXPECT_EQ(std::system(fmt::format("({}) 2>/dev/null | head -1 >/dev/null", run).c_str()), 0);
  EXPECT_THAT(read("s.md"), testing::StartsWith("**INTERRUPTED**"));
}

TEST_F(ManyRuns, end_with_a_command_that_runs_only_the_failures) {
  write("worse", "seed: 7\nsteps:\n  - expect: {down: n1}\n");
  EXPECT_EQ(squall("run --simulate ."), engine::kFail);
  const std::string again = out_.substr(out_.rfind(" run --simulate "));
  EXPECT_EQ(squall(again.substr(0, again.find('\n')) + " --json"), engine::kFail);
  EXPECT_THAT(out_, testing::AllOf(HasSubstr(R"("runs":2,"passed":0,)"),
                                   HasSubstr(R"(bad.yaml","runs":1,"failed_seeds":[1])"),
                                   HasSubstr(R"(worse.yaml","runs":1,"failed_seeds":[7])")));
}

TEST_F(ManyRuns, have_the_same_summary_with_any_number_of_jobs) {
  const auto summary = [this](int jobs) {
    squall(fmt::format("run --simulate good.yaml bad.yaml --repeat 3 --json --jobs {}", jobs));
    return out_.substr(out_.find(R"({"event":"summary")"));
  };
  EXPECT_EQ(summary(1), summary(4));
  EXPECT_THAT(out_, HasSubstr(R"({"path":"bad.yaml","runs":3,"failed_seeds":[1,2,3],)"));
}

TEST_F(ManyRuns, that_pass_quietly_print_one_line) {
  EXPECT_EQ(squall("run --simulate good.yaml --quiet --log-network all"), engine::kPass);
  EXPECT_EQ(out_, "1 of 1 passed\n");
  EXPECT_THAT(read("runs/latest/scenario.yaml"), HasSubstr("log_network: all"));
}

TEST_F(ManyRuns, are_reported_to_junit_and_github) {
  on_github_ = true;
  EXPECT_EQ(squall("run --simulate *.yaml --jobs 3 --junit report.xml"), engine::kFail);
  EXPECT_THAT(read("report.xml"), HasSubstr(R"(tests="3" failures="1" errors="0" skipped="1")"));
  EXPECT_THAT(read("report.xml"),
              HasSubstr(R"(<failure message="FAIL expectations">Expected: no)"));
  EXPECT_THAT(out_, HasSubstr("\n::error file=bad.yaml,line=5,title=FAIL expectations::Expected"));
  EXPECT_THAT(out_, HasSubstr("\n::warning file=vain.yaml,line=4,"));
}

TEST_F(ManyRuns, do_not_begin_if_the_junit_file_cannot_be_written) {
  EXPECT_EQ(squall("run --simulate good.yaml --junit nowhere/report.xml"), engine::kHarnessError);
  EXPECT_EQ(out_, "");
}

TEST_F(ManyRuns, on_processes_show_a_live_table_and_obey_a_signal) {
  write("long", "steps:\n  - {fault: kill, target: follower}\n  - sleep: 100s\n");
  const std::string line = command("run long.yaml --repeat 9 --jobs 2 --no-color");
  int terminal = -1;
  const pid_t pid = ::forkpty(&terminal, nullptr, nullptr, nullptr);
  if (pid < 0) GTEST_SKIP() << "this machine has no pseudo-terminals";
  if (pid == 0) ::_exit(::execl("/bin/sh", "sh", "-c", line.c_str(), nullptr));
  const auto both =
      ContainsRegex("(long +step 2 +n[123] +[1-9][0-9]* +[1-9][0-9]* +1 +[0-9.]+s\r\n){2}");
  bool seen = false;
  std::array<char, 4096> bytes{};
  for (ssize_t n = 0; (n = ::read(terminal, bytes.data(), bytes.size())) > 0;) {
    out_.append(bytes.data(), static_cast<std::size_t>(n));
    if (!seen && testing::Value(out_, both)) seen = ::kill(pid, SIGINT) == 0;
  }
  int status = 0;
  ::waitpid(pid, &status, 0);
  ::close(terminal);
  EXPECT_TRUE(seen) << out_;
  EXPECT_THAT(out_, HasSubstr("0 of 9 "));
  EXPECT_EQ(WEXITSTATUS(status), engine::kSignalled + SIGINT);
}

TEST_F(ManyRuns, are_listed_with_tags_and_expected_time) {
  write("broken", "steps: 3\n");
  EXPECT_EQ(squall("ls ."), engine::kPass);
  EXPECT_THAT(out_, ContainsRegex("21s  good.yaml +quick sound\n"));
  EXPECT_THAT(out_, ContainsRegex("broken.yaml +invalid"));
  squall("ls . --tag sound");
  EXPECT_THAT(out_, HasSubstr("1 scenario, about 21s"));
}

TEST(SuiteReport, has_the_sample_deviation_of_the_runs_that_passed) {
  engine::RunRecords runs;
  for (const double seconds : {2, 4, 9, 500})
    runs.push_back({"a.yaml",
                    "a",
                    1,
                    "",
                    {seconds < 10 ? engine::kPass : engine::kFail, 0, 0, {.seconds = seconds}}});
  EXPECT_THAT(engine::statistics_table(runs), ContainsRegex("3/4 +5.0 ± 3.6"));
}

TEST(SuiteReport, has_the_time_left_by_the_cost_of_the_remaining_runs) {
  using Seconds = engine::SuiteProgress::Seconds;
  engine::SuiteProgress progress(2, 10);
  EXPECT_EQ(progress.time_left(Seconds(1)), std::nullopt);
  progress.on_done({}, 2, Seconds(4));
  EXPECT_EQ(progress.time_left(Seconds(5)), Seconds(15));
  EXPECT_GT(progress.time_left(Seconds(500)), Seconds(0));
}

TEST(SuiteReport, tells_two_files_of_one_name_apart) {
  EXPECT_THAT(
      engine::failures_table({{"/s/three/a.yaml", "a"}, {"/s/two/a.yaml", "a"}}),
      testing::AllOf(HasSubstr("three/a.yaml"), HasSubstr("two/a.yaml"), Not(HasSubstr("/s/"))));
}

TEST(SuiteReport, escapes_names_and_messages) {
  const engine::RunRecord run{"a,b:c.yaml",    "<\"&\x01>", 1,        "again",
                              {engine::kFail}, "check",     "5%\n::x"};
  EXPECT_THAT(engine::junit_xml({run}), HasSubstr(R"(name="&lt;&quot;&amp;\x01&gt;, seed 1")"));
  EXPECT_EQ(engine::github_annotation(run),
            "::error file=a%2Cb%3Ac.yaml,line=1,title=FAIL check::5%25%0A::x%0Aagain\n");
}

}  // namespace
}  // namespace commands
