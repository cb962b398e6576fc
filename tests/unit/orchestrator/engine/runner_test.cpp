// SPDX-License-Identifier: Apache-2.0
// Complete simulated runs, from the scenario to the run folder and the verdict.
#include <csignal>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/report/result.h"
#include "orchestrator/run/expected_size.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/search/grammar/generator.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"
#include "tests/unit/orchestrator/engine/evidence_folder.h"

namespace commands {
namespace {

namespace fs = std::filesystem;
using cluster::TemporaryFolder;
using testing::HasSubstr;

scenario::Scenario read(const std::string& text) {
  auto read = scenario::read_scenario(text, "test.yaml");
  if (const auto* errors = std::get_if<scenario::Errors>(&read)) {
    throw std::runtime_error(errors->front().text());
  }
  return std::get<scenario::Scenario>(read);
}

scenario::Scenario crash_and_return() {
  return read(R"(version: 1
name: crash and return
seed: 3
cluster: {nodes: 3}
workload: {clients: 3, rate: 300}
steps:
  - wait_for: {leader: stable, timeout: 5s}
  - sleep: 300ms
  - {fault: kill, target: leader, restart_after: 400ms}
  - sleep: 1s
)");
}

class RunnerTest : public testing::Test {
 protected:
  engine::FinishedRun go(const scenario::Scenario& scenario,
                         engine::Keep keep = engine::Keep::always,
                         const std::string& out = "runs") {
    return engine::run_scenario(scenario, {true, false, out_ / out, keep, "./squall run it"},
                                console_);
  }

  TemporaryFolder folder_;
  fs::path out_ = folder_.path();
  report::ConsoleLog console_{{.prose = false, .colour = false, .json = false}};
};

TEST_F(RunnerTest, a_good_run_passes_and_leaves_its_evidence) {
  const engine::FinishedRun run = go(crash_and_return());
  EXPECT_EQ(run.exit_code, engine::kPass) << run.error;
  EXPECT_EQ(run.result.verdict, checks::Verdict::pass);
  EXPECT_EQ(run.tally.kills, 1u);
  EXPECT_EQ(run.tally.restarts, 1u);
  EXPECT_GE(run.tally.terms, 2u);
  EXPECT_GT(run.tally.operations, 100u);
  EXPECT_EQ(run.folder.parent_path(), out_ / "runs" / "crash_and_return");
  for (const char* name : {"scenario.yaml", "faults.jsonl", "history.jsonl", "network.jsonl",
                           "result.json", "nodes/n1.jsonl", "nodes/n3.jsonl"}) {
    EXPECT_GT(fs::file_size(run.folder / name), 0u) << name;
  }
  EXPECT_EQ(fs::canonical(out_ / "runs" / "latest"), fs::canonical(run.folder));
  EXPECT_EQ(report::read_result(run.folder)->verdict, checks::Verdict::pass);
}

// A lease read by a clock that runs too slow, in a scenario that would go on for a minute.
TEST_F(RunnerTest, a_violation_stops_the_run_and_is_the_same_from_the_folder) {
  const engine::FinishedRun run = go(read(R"(version: 1
name: stale read
seed: 1
cluster: {nodes: 3, reads: lease, max_clock_drift: 10, heartbeat_interval: 50ms}
workload: {clients: 8, rate: 1000, keys: 2, mix: {read: 60, append: 40}, reads_from: any,
           request_timeout: 100ms}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: clock, target: first, rate: 0.2}
  - sleep: 500ms
  - {fault: partition, isolate: first, duration: 3s}
  - sleep: 60s
)"));
  EXPECT_EQ(run.exit_code, engine::kFail) << run.error;
  EXPECT_LT(run.result.numbers.seconds, 10);
  EXPECT_EQ(run.result.run_again, "./squall run it");
  EXPECT_EQ(report::result_json(checks::judge(run.folder)), report::result_json(run.result));
}

TEST_F(RunnerTest, the_folder_alone_gives_the_same_verdict_and_the_same_run) {
  const engine::FinishedRun first = go(crash_and_return());
  EXPECT_EQ(checks::judge(first.folder).verdict, first.result.verdict);
  const auto again = scenario::read_scenario(first.folder / "scenario.yaml");
  ASSERT_TRUE(std::holds_alternative<scenario::Scenario>(again));
  const engine::FinishedRun second = go(std::get<scenario::Scenario>(again));
  EXPECT_EQ(files_in(first.folder), files_in(second.folder));
}

// Tier: default.
TEST_F(RunnerTest, the_same_seed_writes_the_same_bytes) {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    const auto a = files_in(go(search::generate_scenario(seed)).folder);
    const auto b = files_in(go(search::generate_scenario(seed)).folder);
    EXPECT_EQ(a, b);
    EXPECT_GE(a.size(), 8u);
  }
}

TEST_F(RunnerTest, another_seed_gives_another_run) {
  scenario::Scenario scenario = crash_and_return();
  const auto a = files_in(go(scenario).folder);
  scenario.seed = 4;
  const auto b = files_in(go(scenario).folder);
  EXPECT_NE(a.at("nodes/n1.jsonl"), b.at("nodes/n1.jsonl"));
  EXPECT_NE(a.at("history.jsonl"), b.at("history.jsonl"));
}

TEST_F(RunnerTest, what_was_expected_in_vain_fails) {
  const engine::FinishedRun run = go(read(R"(version: 1
name: impossible
cluster: {nodes: 3}
steps:
  - wait_for: {applied: {log_index: 99, at_least: 3}, timeout: 100ms}
)"));
  EXPECT_EQ(run.exit_code, engine::kFail);
  std::string message;
  for (const checks::CheckResult& check : run.result.checks) {
    if (check.name == "expectations") message = check.message;
  }
  EXPECT_THAT(message, HasSubstr("index 99"));
}

TEST_F(RunnerTest, a_partition_that_cuts_nothing_makes_the_verdict_unknown) {
  const engine::FinishedRun run = go(read(R"(version: 1
name: alone
cluster: {nodes: 1}
steps:
  - {fault: partition, isolate: leader}
)"));
  EXPECT_EQ(run.exit_code, engine::kUnknown) << run.error;
}

TEST_F(RunnerTest, a_run_that_exceeds_its_time_limit_does_not_pass) {
  scenario::Scenario scenario = crash_and_return();
  scenario.time_limit = std::chrono::milliseconds(700);
  const engine::FinishedRun run = go(scenario);
  EXPECT_EQ(run.exit_code, engine::kUnknown);
  EXPECT_NEAR(run.result.numbers.seconds, 0.7, 0.3);
}

TEST_F(RunnerTest, steps_that_take_no_time_end_at_the_time_limit) {
  const engine::FinishedRun run = go(read(R"(version: 1
name: endless
time_limit: 1s
cluster: {nodes: 3}
steps:
  - repeat: {times: 1000000, steps: [{repeat: {times: 1000000, steps: [{heal: all}]}}]}
)"));
  EXPECT_EQ(run.exit_code, engine::kUnknown) << run.error;
  EXPECT_NEAR(run.result.numbers.seconds, 1.0, 0.2);
}

TEST_F(RunnerTest, a_fault_that_matched_no_message_makes_the_verdict_unknown) {
  const std::string text = R"(version: 1
name: idle fault
cluster: {nodes: 3}
steps:
  - wait_for: {leader: stable, timeout: 5s}
  - {fault: loss, percent: 50, messages: [install_snapshot], duration: 200ms MAY}
  - sleep: 300ms
)";
  const auto with = [&](const std::string& may) {
    std::string changed = text;
    changed.replace(changed.find(" MAY"), 4, may);
    return go(read(changed)).exit_code;
  };
  EXPECT_EQ(with(""), engine::kUnknown);
  EXPECT_EQ(with(", may_not_match: true"), engine::kPass);
}

TEST_F(RunnerTest, keep_decides_which_folders_remain) {
  EXPECT_FALSE(fs::exists(go(crash_and_return(), engine::Keep::failed).folder));
  EXPECT_FALSE(fs::exists(out_ / "runs" / "latest"));
  scenario::Scenario slow = crash_and_return();
  slow.time_limit = std::chrono::milliseconds(300);
  EXPECT_TRUE(fs::exists(go(slow, engine::Keep::failed).folder));
  EXPECT_FALSE(fs::exists(go(slow, engine::Keep::never).folder));
}

TEST_F(RunnerTest, a_folder_that_cannot_be_made_is_a_harness_error) {
  std::ofstream(out_ / "file") << "x";
  const engine::FinishedRun run = go(crash_and_return(), engine::Keep::always, "file/runs");
  EXPECT_EQ(run.exit_code, engine::kHarnessError);
  EXPECT_THAT(run.error, HasSubstr("file/runs"));
  EXPECT_THAT(run.error, HasSubstr("Not a directory"));
}

// A file size limit simulates a full disk.
class FileSizeLimit {
 public:
  explicit FileSizeLimit(rlim_t bytes) {
    getrlimit(RLIMIT_FSIZE, &before_);
    handler_ = std::signal(SIGXFSZ, SIG_IGN);
    const rlimit limit{bytes, before_.rlim_max};
    setrlimit(RLIMIT_FSIZE, &limit);
  }
  ~FileSizeLimit() {
    setrlimit(RLIMIT_FSIZE, &before_);
    std::signal(SIGXFSZ, handler_);
  }
  FileSizeLimit(const FileSizeLimit&) = delete;
  FileSizeLimit& operator=(const FileSizeLimit&) = delete;

 private:
  rlimit before_{};
  void (*handler_)(int) = nullptr;
};

TEST_F(RunnerTest, a_full_disk_is_a_harness_error_that_names_the_file) {
  for (const rlim_t bytes : {100u, 2'000u, 20'000u}) {
    const engine::FinishedRun run = [&] {
      const FileSizeLimit limit(bytes);
      return go(crash_and_return());
    }();
    EXPECT_EQ(run.exit_code, engine::kHarnessError) << bytes;
    EXPECT_THAT(run.error, HasSubstr(run.folder.string())) << bytes;
    EXPECT_TRUE(fs::exists(run.folder)) << "it is kept";
    EXPECT_FALSE(fs::exists(out_ / "runs" / "latest")) << "it has no verdict";
    if (bytes < 1'000) {  // not even the result fits
      EXPECT_FALSE(fs::exists(run.folder / "result.json"));
    } else {
      EXPECT_THAT(files_in(run.folder).at("result.json"), HasSubstr("File too large"));
    }
  }
}

TEST_F(RunnerTest, a_run_for_which_the_disk_has_no_room_does_not_start) {
  scenario::Scenario day = crash_and_return();
  day.time_limit = std::chrono::hours(24);
  day.workload->rate = 1'000'000;
  day.steps.push_back({scenario::SleepStep{std::chrono::hours(23)}});
  EXPECT_GT(run::expected_size(day), std::uint64_t{1} << 40);
  const engine::FinishedRun run = go(day);
  EXPECT_EQ(run.exit_code, engine::kHarnessError);
  EXPECT_THAT(run.error, HasSubstr("the run needs about"));
  EXPECT_FALSE(fs::exists(out_ / "runs"));
}

// 30 s at 1,000 op/s on five nodes leave 126 MB of evidence, an hour leaves 1.5 GB.
TEST(ExpectedSize, is_near_the_measured_one) {
  scenario::Scenario load = crash_and_return();
  load.cluster.nodes = 5;
  load.workload->rate = 1000;
  load.time_limit = std::chrono::hours(2);
  const auto megabytes = [&](scenario::Duration length) {
    load.steps = {{scenario::SleepStep{length}}};
    return run::expected_size(load) / 1'000'000;
  };
  EXPECT_NEAR(static_cast<double>(megabytes(std::chrono::seconds(30))), 126, 63);
  EXPECT_NEAR(static_cast<double>(megabytes(std::chrono::hours(1))), 1500, 750);
  load.workload.reset();
  EXPECT_EQ(megabytes(std::chrono::hours(1)), 0u);
}

}  // namespace
}  // namespace commands
