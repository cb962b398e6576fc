// SPDX-License-Identifier: Apache-2.0
// Repeating a simulated failure on real processes.
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/commands/shrink.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/search/campaign/trials.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace commands {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class ConfirmTest : public testing::Test {
 protected:
  engine::ScenarioRunOptions processes() const {
    return {false, false, folder_.path(), engine::Keep::failed, "on real processes"};
  }

  cluster::TemporaryFolder folder_;
  report::ConsoleLog console_{{.prose = false, .colour = false, .json = false}};
};

// The term can exceed 1 only if the random loss hits enough messages of the leader.
// Tier: all. Load: waits.
TEST_F(ConfirmTest, the_replay_names_the_lost_messages_and_runs_on_processes) {
  ShrinkOptions options;
  options.path = folder_.path() / "lossy.yaml";
  options.out = folder_.path();
  options.simulate = true;
  std::ofstream(options.path) << R"(version: 1
name: lossy
steps:
  - wait_for: {leader: stable}
  - {fault: loss, percent: 95, messages: [append_entries]}
  - sleep: 2s
  - expect: {term_at_most: 1}
)";
  ASSERT_EQ(shrink(options), engine::kFail);
  EXPECT_THAT(engine::text_of_file(options.out / "latest/replay.yaml").value_or(""),
              AllOf(HasSubstr("src: n"), HasSubstr("dst: n"), HasSubstr("count: "),
                    HasSubstr(" of 3 runs on processes")));
  EXPECT_THAT(
      engine::text_of_file(options.out / "latest/result.json").value_or(""),
      AllOf(HasSubstr(R"("on_processes":{"confirmed":)"), Not(HasSubstr(R"("confirmed":0)"))));
}

// This bug must show on real processes too. A seed fixes no interleaving there: one of three runs
// is enough.
// Tier: all. Load: waits.
TEST_F(ConfirmTest, a_lease_on_a_late_clock_reads_stale_values_on_processes_too) {
  auto scenario = std::get<scenario::Scenario>(scenario::read_scenario(
      std::filesystem::path(SQUALL_SOURCE_DIR "/tests/scenarios/must_fail") /
      "lease_on_a_late_clock.yaml"));
  bool found = false;
  for (scenario.seed = 1; scenario.seed <= 3 && !found; ++scenario.seed) {
    const engine::FinishedRun run = engine::run_scenario(scenario, processes(), console_);
    ASSERT_EQ(run.error, "");
    for (const checks::CheckResult& check : run.result.checks) {
      found |= check.name == "no_stale_read" && check.verdict == checks::Verdict::fail;
    }
  }
  EXPECT_TRUE(found);
}

}  // namespace
}  // namespace commands
