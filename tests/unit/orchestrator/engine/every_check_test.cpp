// SPDX-License-Identifier: Apache-2.0
// Each check applies to at least one shipped scenario. A check that applies to none could never
// fail.
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/checks/check.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/search/grammar/generator.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"
#include "tests/unit/orchestrator/engine/needs_a_server.h"

namespace commands {
namespace {

namespace fs = std::filesystem;

// Tier: all.
TEST(EveryCheck, applies_to_some_shipped_scenario) {
  const cluster::TemporaryFolder folder;
  report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
  std::set<std::string> judged;
  for (const auto& entry :
       fs::recursive_directory_iterator(fs::path(SQUALL_SOURCE_DIR) / "scenarios")) {
    if (entry.path().extension() != ".yaml" || scenario::is_grammar(entry) || has_parts(entry))
      continue;
    const auto read = scenario::read_scenario(entry.path());
    if (!engine::reproduces(std::get<scenario::Scenario>(read), true)) continue;  // a server
    const engine::FinishedRun run =
        engine::run_scenario(std::get<scenario::Scenario>(read),
                             {true, false, folder.path(), engine::Keep::never, "again"}, silent);
    EXPECT_EQ(run.exit_code, engine::kPass) << entry.path() << run.error;
    for (const checks::CheckResult& check : run.result.checks) {
      if (check.verdict == checks::Verdict::pass) judged.insert(check.name);
    }
  }
  EXPECT_THAT(judged, testing::IsSupersetOf(checks::check_names()));
}

// Tier: all.
TEST(EveryCheck, liveness_applies_to_most_generated_scenarios) {
  const cluster::TemporaryFolder folder;
  report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
  unsigned judged = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    const engine::FinishedRun run =
        engine::run_scenario(search::generate_scenario(seed),
                             {true, false, folder.path(), engine::Keep::never, "again"}, silent);
    for (const checks::CheckResult& check : run.result.checks) {
      if (check.name == "liveness" && check.verdict == checks::Verdict::pass) ++judged;
    }
  }
  EXPECT_GE(judged, 21u);
}

}  // namespace
}  // namespace commands
