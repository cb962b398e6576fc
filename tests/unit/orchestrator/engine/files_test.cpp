// SPDX-License-Identifier: Apache-2.0
// The check `files` passes for the files of a simulated run, and fails once they contradict the
// evidence.
#include <fstream>
#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/storage/posix_file.h"
#include "node/storage/wal.h"
#include "orchestrator/checks/disk/node_files.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/reader.h"
#include "proxy/wire/log_line.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace commands {
namespace {

namespace fs = std::filesystem;
using checks::Verdict;
using testing::AllOf;
using testing::HasSubstr;

constexpr const char* kText = R"(version: 1
name: files
seed: 5
cluster: {nodes: 3, snapshot_threshold: 100, trailing_entries: 10}
workload: {clients: 3, rate: 300, mix: {read: 20, append: 50, cas: 20, put: 10}}
steps:
  - wait_for: {leader: stable, timeout: 5s}
  - {fault: kill, target: leader, restart_after: 300ms}
  - sleep: 1s
)";

std::string read_file(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  std::stringstream text;
  text << in.rdbuf();
  return text.str();
}

class FilesTest : public testing::Test {
 protected:
  FilesTest() {
    report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
    const auto read = scenario::read_scenario(std::string(kText), "test.yaml");
    const engine::ScenarioRunOptions options{true, false, out_.path(), engine::Keep::always,
                                             "again"};
    folder_ = engine::run_scenario(std::get<scenario::Scenario>(read), options, silent).folder;
  }

  checks::CheckResult judge() {
    const checks::Result result = checks::judge(folder_, checks::Depth::files);
    for (const checks::CheckResult& check : result.checks) {
      if (check.name == "files") return check;
    }
    throw std::runtime_error("no result of files");
  }
  void expect_fail(const testing::Matcher<std::string>& message) {
    const checks::CheckResult result = judge();
    EXPECT_EQ(result.verdict, Verdict::fail);
    EXPECT_THAT(result.message, message);
    EXPECT_FALSE(result.lines.empty());
  }
  fs::path disk(const std::string& node) { return folder_ / "nodes" / node; }
  checks::NodeFiles stored(const std::string& node) {
    squall::Result<checks::NodeFiles> files = checks::read_node_files(disk(node));
    if (!files) throw std::runtime_error(files.error());
    return *files;
  }
  node::Recovered recover(node::Directory& directory, const std::string& node) {
    const checks::FileOwner owner = stored(node).owners.at(0);
    return node::recover(directory, {owner.node, owner.cluster});
  }
  void expect_unknown(const testing::Matcher<std::string>& message) {
    const checks::CheckResult result = judge();
    EXPECT_EQ(result.verdict, Verdict::unknown);
    EXPECT_THAT(result.message, message);
  }
  // Changes a byte of the node's file.
  void damage(const std::string& node, const char* name, std::streamoff at) {
    std::fstream file(disk(node) / name, std::ios::in | std::ios::out | std::ios::binary);
    file.seekg(at);
    const auto changed = static_cast<char>(file.get() ^ 1);
    file.seekp(at);
    file.put(changed);
  }
  // Appends a record to the node's log, in the node's format.
  void write(const std::string& node, raft::Write write) {
    node::PosixDirectory directory(disk(node));
    node::Wal wal(directory, recover(directory, node));
    wal.append(write);
    wal.sync();
  }

  cluster::TemporaryFolder out_;
  fs::path folder_;
};

TEST_F(FilesTest, pass_if_they_match_the_evidence) {
  const checks::CheckResult result = judge();
  EXPECT_EQ(result.verdict, Verdict::pass) << result.message;
  EXPECT_THAT(result.saw, AllOf(HasSubstr("3 nodes, "), HasSubstr("3 snapshots, 3 states")));
}

TEST_F(FilesTest, have_the_same_content_for_the_check_and_the_node) {
  for (const char* node : {"n1", "n2", "n3"}) {
    const checks::NodeFiles files = stored(node);
    node::PosixDirectory directory(disk(node));
    const node::Recovered recovered = recover(directory, node);
    EXPECT_EQ(files.records, recovered.records);
    EXPECT_EQ(files.term, recovered.restored.hard_state.current_term);
    EXPECT_EQ(files.voted_for, recovered.restored.hard_state.voted_for);
    EXPECT_EQ(files.last_index(),
              recovered.restored.base_index + recovered.restored.entries.size());
    ASSERT_TRUE(files.snapshot && recovered.restored.snapshot);
    EXPECT_EQ(files.snapshot->index, recovered.restored.snapshot->index);
  }
}

TEST_F(FilesTest, fail_for_a_vote_without_a_vote_granted_event) {
  const checks::NodeFiles files = stored("n2");
  raft::Write other;
  other.hard_state = raft::HardState{files.term, {files.voted_for.value % 3 + 1}};
  write("n2", other);
  expect_fail(AllOf(HasSubstr("If n2 started from its files"), HasSubstr("One vote")));
}

TEST_F(FilesTest, fail_for_a_log_without_a_durable_entry) {
  raft::Write cut;
  cut.truncate_from = stored("n1").last_index();
  write("n1", cut);
  expect_fail(AllOf(HasSubstr("If n1 started from its files"), HasSubstr("found a log")));
}

TEST_F(FilesTest, fail_for_a_replaced_entry) {
  const checks::NodeFiles files = stored("n3");
  raft::Write other;
  other.truncate_from = files.last_index();
  other.first_index = files.last_index();
  other.entries = {{files.at(files.last_index()).term, raft::EntryKind::command,
                    std::make_shared<const std::string>("another")}};
  write("n3", other);
  expect_fail(HasSubstr("If n3 started from its files"));
}

TEST_F(FilesTest, are_unknown_if_a_snapshot_is_missing) {
  fs::remove(disk("n1") / "snapshot");
  expect_unknown("the files of n1: snapshot is missing");
}

TEST_F(FilesTest, are_unknown_if_damaged) {
  damage("n1", "snapshot", 60);
  expect_unknown("the files of n1: snapshot is damaged");
  damage("n1", "snapshot", 60);
  damage("n2", "wal", 60);
  expect_unknown("the files of n2: the record at byte 32 of wal is damaged");
  damage("n2", "wal", 60);
  damage("n2", "wal", 9);
  expect_unknown("the files of n2: wal has version 258, but this squall reads versions up to 2");
  damage("n2", "wal", 9);
  damage("n2", "wal", 13);
  expect_unknown("the files of n2: the header of wal is damaged");
}

TEST_F(FilesTest, are_unknown_if_the_last_record_is_damaged) {
  const std::string log = read_file(disk("n3") / "wal");
  damage("n3", "wal", static_cast<std::streamoff>(log.find_last_not_of('\0')));
  expect_unknown("the last record in the log of n3 is not whole: it may be damaged");
}

TEST_F(FilesTest, are_unknown_if_two_nodes_have_swapped_their_disks) {
  fs::rename(disk("n1"), disk("n9"));
  fs::rename(disk("n2"), disk("n1"));
  fs::rename(disk("n9"), disk("n2"));
  expect_unknown("nodes/n1 has files of n2");
}

// The state digest in the evidence does not follow from the commands on disk.
TEST_F(FilesTest, fail_for_a_state_that_does_not_follow_from_the_commands) {
  std::istringstream log(read_file(disk("n2").string() + ".jsonl"));
  std::string forged;
  std::uint64_t seq = 0;
  for (std::string line; std::getline(log, line);) {
    line = line.substr(0, line.rfind(",\"seq\":")) + '}';
    constexpr std::string_view kField = "\"state_digest\":\"";
    if (line.find("\"event\":\"stopped\"") != std::string::npos) {
      char& digit = line[line.find(kField) + kField.size()];
      digit = digit == '0' ? '1' : '0';
    }
    proxy::append_log_line(forged, line, ++seq);
  }
  std::ofstream(disk("n2").string() + ".jsonl", std::ios::binary) << forged;
  expect_fail(HasSubstr("n2 reported the state digest"));
}

TEST_F(FilesTest, are_unknown_if_missing) {
  fs::remove_all(disk("n2"));
  EXPECT_EQ(judge().verdict, Verdict::unknown);
}

}  // namespace
}  // namespace commands
