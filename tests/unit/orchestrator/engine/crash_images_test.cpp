// SPDX-License-Identifier: Apache-2.0
// A simulated kill that hits unfinished writes loses entries and tears records.
#include <sstream>
#include <string>

#include <gtest/gtest.h>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/reader.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"
#include "tests/unit/orchestrator/engine/evidence_folder.h"

namespace commands {
namespace {

struct Restarts {
  unsigned all = 0;
  unsigned lost = 0;  // appended entries that did not survive
  unsigned torn = 0;  // restarts that found a torn record in the log
};

std::uint64_t number_after(const std::string& line, std::string_view key) {
  const std::size_t at = line.find(key);
  return at == line.npos ? 0 : std::stoull(line.substr(at + key.size()));
}

void count(const std::string& log, Restarts& restarts) {
  std::istringstream lines(log);
  std::uint64_t last = 0;  // the last index that the node had appended
  for (std::string line; std::getline(lines, line);) {
    const auto is = [&line](std::string_view event) {
      return line.find("\"event\":\"" + std::string(event) + '"') != line.npos;
    };
    if (is("entries_appended")) last = number_after(line, " to ");
    if (is("log_truncated")) last = number_after(line, "\"first_log_index\":") - 1;
    if (is("snapshot_installed")) last = number_after(line, "\"log_index\":");
    if (!is("recovered")) continue;
    const std::uint64_t found = number_after(line, "\"log_index\":");
    if (number_after(line, "\"inc\":") > 1) {
      ++restarts.all;
      restarts.lost += found < last ? 1u : 0u;
      restarts.torn += number_after(line, "\"torn_bytes\":") > 0 ? 1u : 0u;
    }
    last = found;
  }
}

// A kill can only lose entries during a sync, which takes 0.2 ms. At 100 writes a second that is
// one kill in fifty, too few to count on. These clients keep the disks busy.
// Tier: all.
TEST(CrashImages, lose_and_tear_the_writes_of_a_busy_node) {
  const cluster::TemporaryFolder folder;
  report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
  const auto read = scenario::read_scenario(std::string_view(R"(version: 1
name: busy disks
cluster: {nodes: 3, heartbeat_interval: 2ms, snapshot_threshold: 500}
workload: {clients: 4, rate: 0, mix: {put: 1}}
steps:
  - wait_for: {leader: stable, as: first}
  - sleep: 100ms
  - repeat:
      times: 120
      steps: [{fault: kill, target: first+1}, {restart: all}, {sleep: 5ms}]
)"),
                                            "busy.yaml");
  const engine::FinishedRun run =
      engine::run_scenario(std::get<scenario::Scenario>(read),
                           {true, false, folder.path(), engine::Keep::always, "again"}, silent);
  EXPECT_EQ(run.exit_code, engine::kPass) << run.error << run.reason.line;
  Restarts restarts;
  for (const auto& [name, text] : files_in(run.folder)) {
    if (name.starts_with("nodes/")) count(text, restarts);
  }
  SCOPED_TRACE(testing::Message() << restarts.all << " restarts, " << restarts.lost
                                  << " lost entries, " << restarts.torn << " found a torn log");
  EXPECT_GT(restarts.all, 100u);
  EXPECT_GE(restarts.lost * 3, restarts.all);
  EXPECT_GE(restarts.torn * 10, restarts.all);
}

}  // namespace
}  // namespace commands
