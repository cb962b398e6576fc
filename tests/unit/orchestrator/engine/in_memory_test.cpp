// SPDX-License-Identifier: Apache-2.0
// A run without a folder is judged as one with files is.
#include <fstream>

#include <gtest/gtest.h>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/report/result.h"
#include "orchestrator/search/campaign/coverage.h"
#include "orchestrator/search/grammar/generator.h"
#include "orchestrator/search/grammar/tree.h"
#include "raft/assert.h"
#include "tests/kit/seed.h"

namespace commands {
namespace {

class InMemory : public testing::Test {
 protected:
  void TearDown() override { std::filesystem::remove_all(out_); }

  engine::FinishedRun run(const scenario::Scenario& scenario, engine::Keep keep,
                          evidence::Observer* observer = nullptr) {
    report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
    return engine::run_scenario(
        scenario,
        {.simulate = true, .out = out_, .keep = keep, .run_again = "", .observer = observer},
        silent);
  }

  static scenario::Scenario scenario_from(const std::string& keys) {
    return search::scenario_of(scenario::parse_yaml("version: 1\nname: s\n" + keys, "").root)
        .value();
  }

  static std::string text_of(const checks::Result& result) {
    std::string text = fmt::format("{} {} {}\n", result.numbers.seconds, result.numbers.messages,
                                   result.numbers.committed);
    for (const checks::CheckResult& check : result.checks) {
      text += fmt::format("{} {}: {} {}\n", checks::name_of(check.verdict), check.name, check.saw,
                          check.message);
    }
    return text;
  }

  const std::filesystem::path out_ =
      std::filesystem::temp_directory_path() / fmt::format("squall-in-memory-{}", ::getpid());
};

// Tier: all.
TEST_F(InMemory, every_check_sees_the_same) {
  const std::uint64_t first = squall::seed_of_commit();
  for (std::uint64_t seed = first; seed < first + 30; ++seed) {
    const scenario::Scenario drawn = search::generate_scenario(seed);
    search::Coverage in_memory;
    search::Coverage in_files;
    EXPECT_EQ(text_of(run(drawn, engine::Keep::never, &in_memory).result),
              text_of(run(drawn, engine::Keep::always, &in_files).result))
        << seed;
    EXPECT_EQ(in_memory.points(), in_files.points()) << seed;
    EXPECT_EQ(in_memory.activity(), in_files.activity()) << seed;
  }
}

TEST_F(InMemory, a_pass_makes_no_file_and_a_failure_gets_its_folder) {
  EXPECT_EQ(run(scenario_from("steps: [{agree: {nodes: 3}}]"), engine::Keep::failed).exit_code,
            engine::kPass);
  EXPECT_FALSE(std::filesystem::exists(out_));
  const engine::FinishedRun failed =
      run(scenario_from("steps: [{agree: {nodes: 3}}, {expect: {leader: none}}]"),
          engine::Keep::failed);
  EXPECT_EQ(failed.exit_code, engine::kFail);
  EXPECT_EQ(text_of(checks::judge(failed.folder)), text_of(failed.result));
}

TEST_F(InMemory, a_failed_assertion_of_the_judge_is_a_harness_error) {
  class BrokenCheck : public evidence::Observer {
    void on_node(const evidence::NodeEvent& event) override {
      RAFT_ASSERT(event.role != raft::Role::leader);
    }
  };
  for (const engine::Keep keep : {engine::Keep::never, engine::Keep::always}) {
    BrokenCheck check;
    report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
    // The second run, for an account, would lack the observer.
    const engine::ScenarioRunOptions options{.simulate = true,
                                             .out = out_,
                                             .keep = keep,
                                             .run_again = "",
                                             .observer = &check,
                                             .needs_account = false};
    EXPECT_EQ(engine::run_scenario(scenario_from("steps: [{agree: {nodes: 3}}]"), options, silent)
                  .exit_code,
              engine::kHarnessError);
  }
}

TEST_F(InMemory, a_failure_stands_if_its_files_cannot_be_written) {
  std::filesystem::create_directory(out_);
  std::ofstream(out_ / "s") << "no folder";
  const engine::FinishedRun failed =
      run(scenario_from("steps: [{agree: {nodes: 3}}, {expect: {leader: none}}]"),
          engine::Keep::failed);
  EXPECT_EQ(failed.exit_code, engine::kFail);
  ASSERT_EQ(failed.clues.size(), 1U);
  EXPECT_EQ(failed.clues[0].source, checks::Clue::Source::harness);
}

TEST_F(InMemory, an_event_names_its_node) {
  EXPECT_EQ(run(scenario_from(R"(steps:
  - wait_for: {leader: stable, as: old}
  - {fault: partition, isolate: old, duration: 1s}
  - start: {target: old, count: 3}
  - {when: {event: {type: log_truncated}, as: actor}, fault: kill, target: actor}
  - expect: {down: old}
  - expect: {count: {of: down, at_most: 1}}
)"),
                engine::Keep::never)
                .exit_code,
            engine::kPass);
}

TEST_F(InMemory, an_election_may_fail) {
  const std::string start = "steps: [{agree: {nodes: 3}}, {disconnect: n1}, {sleep: 1s}, ";
  EXPECT_EQ(run(scenario_from(start + "{elect: {node: n1, timeout: 1s}}]"), engine::Keep::never)
                .exit_code,
            engine::kUnknown);
  EXPECT_EQ(run(scenario_from(start + "{elect: {node: n1, timeout: 1s, may_fail: true}}]"),
                engine::Keep::never)
                .exit_code,
            engine::kPass);
}

TEST_F(InMemory, reading_all_keys_outlives_an_expired_session) {
  EXPECT_EQ(run(scenario_from(R"(cluster: {max_sessions: 1, reads: log}
workload: {clients: 4, keys: 4}
steps: [{repeat: {times: 3, steps: [{sleep: 1s}, {clients: read_all}]}}]
)"),
                engine::Keep::never)
                .exit_code,
            engine::kPass);
}

TEST_F(InMemory, a_removed_node_with_a_new_disk_may_vote_in_an_old_term) {
  EXPECT_EQ(run(scenario_from(R"(cluster: {pre_vote: false}
steps:
  - elect: n1
  - remove: n3
  - wait_for: {converged: true}
  - {fault: wipe, target: n3, restart_after: 0ms}
  - wait_for: {role: candidate, of: n3}
)"),
                engine::Keep::never)
                .exit_code,
            engine::kPass);
}

}  // namespace
}  // namespace commands
