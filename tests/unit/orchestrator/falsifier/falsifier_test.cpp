// SPDX-License-Identifier: Apache-2.0
// Makes the evidence of a passing run false, with valid checksums, and judges it again. The tables
// in README.md are the cases of the first test.
#include <fstream>
#include <functional>
#include <sstream>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "orchestrator/commands/check.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/reader.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"
#include "tests/unit/orchestrator/falsifier/alterations.h"

namespace falsifier {
namespace {

namespace fs = std::filesystem;
using checks::Verdict;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kDefault = R"(version: 1
name: falsified
seed: 5
cluster: {nodes: 4, voters: [n1, n2, n3], snapshot_threshold: 40, trailing_entries: 5}
workload: {clients: 3, rate: 60, mix: {read: 30, append: 40, cas: 20, put: 10}, reads_from: any}
steps:
  - wait_for: {leader: stable, as: first}
  - expect: {voters: [n1, n2, n3]}
  - {fault: partition, id: cut, isolate: first, duration: 1s}
  - sleep: 1200ms
  - {fault: delay, latency: 2ms, jitter: 1ms, duration: 300ms}
  - {fault: loss, percent: 10, duration: 300ms}
  - sleep: 400ms
  - {fault: kill, target: leader, restart_after: 700ms}
  - sleep: 900ms
  - {fault: pause, target: follower, duration: 380ms}
  - {fault: slow, target: follower, per_event: 1ms, duration: 300ms}
  - {fault: clock, target: follower, rate: 1.05, duration: 300ms}
  - sleep: 400ms
  - transfer: follower
  - add: n4
  - agree: {nodes: 3}
)";

fs::path simulate(const fs::path& out, const char* text) {
  report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
  const auto read = scenario::read_scenario(std::string_view(text), "test.yaml");
  if (const auto* errors = std::get_if<scenario::Errors>(&read)) {
    throw std::runtime_error(errors->front().text());
  }
  const engine::FinishedRun run =
      engine::run_scenario(std::get<scenario::Scenario>(read),
                           {true, false, out, engine::Keep::always, "again"}, silent);
  if (run.exit_code != 0) throw std::runtime_error("the run did not pass: " + run.error);
  return run.folder;
}

std::vector<std::string> split(const std::string& text, char separator) {
  std::vector<std::string> parts;
  std::istringstream in(text);
  for (std::string part; std::getline(in, part, separator);)
    if (!part.empty()) parts.push_back(part);
  return parts;
}

std::string text_of(const fs::path& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

class Falsifier : public testing::Test {
 protected:
  void play(const char* scenario) {
    run_ = simulate(out_.path(), scenario);
    original_ = read_logs(run_);
    ASSERT_EQ(judged(), "");
  }

  // A line for each check that does not pass: "evidence unknown: faults.jsonl:3: ...".
  std::string judged() const {
    std::string text;
    for (const auto& check : commands::judge_again(run_, checks::Depth::evidence).checks) {
      if (check.verdict != Verdict::fail && check.verdict != Verdict::unknown) continue;
      text += fmt::format("\n{} {}: {}", check.name, checks::name_of(check.verdict), check.message);
    }
    return text;
  }
  std::string judged_after(const std::function<void(Logs&)>& alter) const {
    Logs changed = original_;
    alter(changed);
    write_logs(run_, changed, original_);
    const std::string text = judged();
    write_logs(run_, original_, changed);
    return text;
  }
  std::string judged_with_setting(const std::string& name, const std::string& value) const {
    return judged_after([&](Logs& logs) { set_field(logs, "started", "settings." + name, value); });
  }
  std::string judged_with(const char* file, const std::string& from, const std::string& to) const {
    const std::string original = text_of(run_ / file);
    std::ofstream(run_ / file) << std::string(original).replace(original.find(from), from.size(),
                                                                to);
    const std::string text = judged();
    std::ofstream(run_ / file) << original;
    return text;
  }

  cluster::TemporaryFolder out_;
  fs::path run_;
  Logs original_;
};

// A row is "| LOG `EVENT` | `HOW HOW ...` | `CHECK` |", or has a sentence in place of the check.
TEST_F(Falsifier, notices_the_alterations_that_the_documentation_lists) {
  play(kDefault);
  const std::string page =
      text_of(SQUALL_SOURCE_DIR "/tests/unit/orchestrator/falsifier/README.md");
  unsigned noticed = 0;
  for (std::string row : split(page, '\n')) {
    if (!row.starts_with('|') || std::erase(row, '`') == 0) continue;
    const std::vector<std::string> cells = split(row, '|');
    const std::vector<std::string> line = split(cells.at(0), ' ');
    const std::vector<std::string> check = split(cells.at(2), ' ');
    for (const std::string& how : split(cells.at(1), ' ')) {
      const std::string found =
          judged_after([&](Logs& logs) { alter_line(logs, line.at(0), line.at(1), how); });
      if (check.size() == 1) {
        ++noticed;
        EXPECT_THAT(found, HasSubstr('\n' + check[0] + ' ')) << "altered:" << cells[0] << how;
      } else {
        EXPECT_EQ(found, "") << "altered:" << cells[0] << how;
      }
    }
  }
  EXPECT_GE(noticed, 150u);
}

TEST_F(Falsifier, notices_damage_to_whole_files_and_accuses_nobody) {
  play(kDefault);
  const auto expect = [&](const char* message, const std::function<void(Logs&)>& alter) {
    EXPECT_THAT(judged_after(alter), AllOf(HasSubstr(message), Not(HasSubstr(" fail: "))));
  };
  expect("earlier than run_started", [](Logs& logs) { shift(logs["faults.jsonl"], 5'000'000); });
  expect("later than run_ended", [](Logs& logs) { shift(logs["history.jsonl"], 5'000'000); });
  expect("had not added the rule", [](Logs& logs) { shift(logs["network.jsonl"], 5'000'000); });
  expect("after its exit", [](Logs& logs) { shift(logs["nodes/n2.jsonl"], 5'000'000); });
  expect("the stall", [](Logs& logs) { add_stall(logs["faults.jsonl"], "step"); });
  expect("the stall", [](Logs& logs) { add_stall(logs["network.jsonl"], "rule_added"); });
  expect("the stall", [](Logs& logs) { add_stall(logs["nodes/n4.jsonl"], "recovered"); });
  expect("belongs to n2", [](Logs& logs) { logs["nodes/n1.jsonl"].swap(logs["nodes/n2.jsonl"]); });
  expect("twice", [](Logs& logs) { logs["history.jsonl"][9].insert(1, R"("request":7,)"); });
  expect("history.jsonl:",
         [](Logs& logs) { logs["history.jsonl"][9].swap(logs["history.jsonl"][40]); });
  expect("history.jsonl:", [](Logs& logs) { alter_line(logs, "history", "ok", "doubled"); });
  expect("history.jsonl:", [](Logs& logs) { alter_line(logs, "history", "ok", "client"); });
  expect("no started line", [](Logs& logs) {
    for (auto& [file, lines] : logs) {
      if (!file.starts_with("nodes/")) continue;
      std::erase_if(lines,
                    [](const std::string& line) { return line.find(R"("inc":2)") != line.npos; });
    }
  });
  expect("network.jsonl", [](Logs& logs) {
    std::erase_if(logs["network.jsonl"],
                  [](const std::string& line) { return !event_of(line).ends_with("_total"); });
  });
  expect("in their checks",
         [](Logs& logs) { set_field(logs, "run_started", "checks", R"(["no_crash"])"); });
}

TEST_F(Falsifier, notices_another_scenario_or_result) {
  play(kDefault);
  EXPECT_THAT(judged_with("scenario.yaml", "seed: 5", "seed: 6"), HasSubstr("in their seed"));
  EXPECT_THAT(judged_with("scenario.yaml", "nodes: 4", "nodes: 5"), HasSubstr("in their nodes"));
  EXPECT_THAT(judged_with("scenario.yaml", "900ms", "9s"), HasSubstr("is not step"));
  EXPECT_THAT(judged_with("scenario.yaml", "leader_stickiness: true", "leader_stickiness: false"),
              HasSubstr(R"(n1 started with "leader_stickiness":true, but)"));
  EXPECT_THAT(judged_with("result.json", "pass", "fail"), HasSubstr("does not follow"));
  EXPECT_THAT(judged_with("result.json", "pass", "unknown"), HasSubstr("does not follow"));
  EXPECT_THAT(judged_with("result.json", R"("pass","saw")", R"("fail","saw")"),
              HasSubstr("but the evidence gives pass"));
  EXPECT_THAT(judged_with("result.json", R"("seed":5)", R"("seed":6)"), HasSubstr("another run"));
  fs::remove(run_ / "scenario.yaml");
  EXPECT_THAT(judged(), HasSubstr("scenario unknown"));
}

// The nodes claim other settings than those that they act on.
TEST_F(Falsifier, fails_nodes_that_violate_their_settings) {
  play(R"(version: 1
name: settings
cluster: {nodes: 3, reads: log, pre_vote: false, max_append_entries: 2,
          snapshot_threshold: 40, trailing_entries: 5}
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: partition, isolate: first+1, direction: to, duration: 1s}
  - start: {target: first, count: 60}
  - sleep: 10s
)");
  const auto expect = [&](const char* name, const char* value, const char* message) {
    EXPECT_THAT(judged_with_setting(name, value),
                ContainsRegex(std::string(" fail: [^\n]*") + message));
  };
  expect("noop_on_election", "false", "although noop_on_election is false");
  expect("leader_stickiness", "false", "stickiness does not apply");
  expect("pre_vote", "true", "started no election");
  expect("election_timeout_min_us", "299000", "its election_timeout is 299 to 300 ms");
  expect("election_timeout_max_us", "151000", "its election_timeout is 150 to 151 ms");
  expect("heartbeat_interval_us", "10000", "their heartbeat_interval needs");
  expect("max_append_entries", "1", "its max_append_entries is 1");
  expect("max_in_flight", "4", "its max_in_flight is 4");
  expect("snapshot_chunk_bytes", "100", "its snapshot_chunk_bytes is 100");
  expect("snapshot_threshold", "1", "should take a snapshot");
}

TEST_F(Falsifier, fails_a_leader_that_sends_too_many_heartbeats) {
  play(
      "{version: 1, name: eager, cluster: {nodes: 3, heartbeat_interval: 5ms}, steps: [{sleep: "
      "2s}]}");
  EXPECT_THAT(judged_with_setting("heartbeat_interval_us", "50000"),
              HasSubstr("within_limits fail: Traffic"));
}

}  // namespace
}  // namespace falsifier
