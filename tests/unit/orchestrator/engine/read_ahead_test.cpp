// SPDX-License-Identifier: Apache-2.0
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/scenario/reader.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace commands {
namespace {

struct LinesInOrder final : evidence::Observer {
  void on_node(const evidence::NodeEvent& event) override { add(event); }
  void on_operation(const evidence::Operation& event) override { add(event); }
  void on_fault(const evidence::FaultEvent& event) override { add(event); }
  void on_network(const evidence::NetworkEvent& event) override { add(event); }
  void add(const auto& event) {
    lines.emplace_back(event.where.file, event.where.line);
    latest = std::max(latest, event.at);
  }

  std::vector<std::pair<std::uint32_t, std::uint32_t>> lines;
  raft::Time latest{};
};

TEST(ReadAhead, changes_neither_the_order_of_events_nor_the_result) {
  const auto busy = scenario::read_scenario(
      "{version: 1, name: busy, seed: 1, workload: {clients: 8, rate: 1000}, steps: [sleep: 2s]}",
      "busy");
  const cluster::TemporaryFolder out;
  report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
  engine::ScenarioRunOptions options;
  options.simulate = true;
  options.out = out.path();
  options.keep = engine::Keep::always;
  const engine::FinishedRun run =
      engine::run_scenario(std::get<scenario::Scenario>(busy), options, silent);
  ASSERT_EQ(run.exit_code, engine::kPass) << run.error;

  const checks::Result afterwards = checks::judge(run.folder);
  ASSERT_EQ(afterwards.checks.size(), run.result.checks.size());
  for (std::size_t i = 0; i < afterwards.checks.size(); ++i)
    EXPECT_EQ(afterwards.checks[i].saw, run.result.checks[i].saw);

  LinesInOrder at_once;
  evidence::RunReader(run.folder).read(at_once);
  LinesInOrder early;
  evidence::RunReader reader(run.folder);
  for (raft::Time written{1}; written < at_once.latest; written += raft::Duration{37'000}) {
    reader.read_before(written, early);
    ASSERT_LT(early.latest, written);
  }
  EXPECT_GT(early.lines.size(), at_once.lines.size() / 2);
  reader.read(early);
  EXPECT_EQ(early.lines, at_once.lines);
}

}  // namespace
}  // namespace commands
