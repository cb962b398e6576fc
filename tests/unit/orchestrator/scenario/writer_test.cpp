// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/writer.h"

#include <sstream>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/scenario/language.h"
#include "tests/kit/seed.h"
#include "tests/language/random_scenario.h"
#include "tests/unit/orchestrator/scenario/texts.h"

namespace scenario {
namespace {

TEST(Writer, writes_every_default) {
  const Scenario s = good(
      "version: 1\nname: a name\ndescription: one, two; three\nworkload: {mix: {read: 1}}\n"
      "steps:\n  - wait_for: {leader: stable}\n"
      "  - {name: \"cut: off\", fault: partition, isolate: leader}\n"
      "  - {fault: delay, src: [n1, n2], latency: 1500ms, messages: [append_entries]}\n"
      "  - {fault: kill, id: dead, target: {random: 2}}\n"
      "  - add: n3\n  - {name: hand over, transfer: follower}\n"
      "  - repeat: {times: 2, steps: [heal: all, sleep: 50s]}\n");
  EXPECT_EQ(write_scenario(s), R"(version: 1
name: a name
description: one, two; three
seed: 1
cluster:
  nodes: 3
  profile: default
  max_sessions: 10000
  election_timeout: {min: 150ms, max: 300ms}
  heartbeat_interval: 50ms
  noop_on_election: true
  pre_vote: true
  check_quorum: true
  leader_stickiness: true
  reads: read_index
  snapshot_threshold: 10000
  trailing_entries: 1000
  snapshot_chunk_bytes: 65536
  max_snapshot_bytes: 1073741824
  max_append_entries: 256
  max_append_bytes: 1048576
  max_in_flight: 16
  max_in_flight_bytes: 4194304
  max_uncommitted_bytes: 67108864
workload:
  type: mixed
  clients: 4
  rate: 100
  private_keys: false
  keys: 8
  mix: {read: 1, put: 0, append: 0, cas: 0}
  reads_from: leader
  value_size: 0
  request_timeout: 500ms
  give_up_after: 5s
  through_proxy: false
steps:
  - wait_for: {leader: stable, timeout: 5s, may_fail: false}
  - name: "cut: off"
    fault: partition
    id: fault-1
    isolate: leader
    direction: both
    in_flight: cut
    may_not_match: false
  - fault: delay
    id: fault-2
    src: [n1, n2]
    messages: [append_entries]
    latency: 1500ms
    jitter: 0ms
    distribution: uniform
    correlation: 0
    may_not_match: false
  - {fault: kill, id: dead, target: {random: 2}, may_not_match: false}
  - add: {nodes: n3, as: voter, wait: true, timeout: 10s, may_fail: false}
  - {name: hand over, transfer: {to: follower, timeout: 10s, may_fail: false}}
  - repeat:
      times: 2
      steps:
        - heal: all
        - sleep: 50s
      required: false
finish: {converge: true, timeout: 10s}
checks: all
time_limit: 120s
time_scale: 1
deliver_stale: false
log_network: capped
)");
}

void expect_random_scenarios_read_back(std::uint64_t first, std::uint64_t seeds) {
  for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
    expect_reads_back(random_scenario(seed));
    if (testing::Test::HasFatalFailure()) FAIL() << "seed " << seed;
  }
}

// Tier: all.
TEST(Writer, random_scenarios_read_back_equal) {
  expect_random_scenarios_read_back(squall::seed_of_commit(), 1000);
}

TEST(Writer, random_scenarios_read_back_equal_in_a_sample) {
  expect_random_scenarios_read_back(1, 50);
}

// Tier: all.
TEST(Writer, random_scenarios_use_every_key) {
  std::string all;
  for (std::uint64_t seed = 1; seed <= 1500; ++seed) {
    all += write_scenario(random_scenario(seed));
  }
  for (const Word& word : all_words().words) {
    // The reader turns these into other words.
    const std::set<std::string> replaced = {"include", "with",  "variables",
                                            "submit",  "parts", "exhaustive"};
    // Only a server has ports, locks, watches, processes, output and operators; shipped files have
    // them.
    const std::set<std::string> of_servers = {"port",
                                              "ttl",
                                              "process",
                                              "text",
                                              "new",
                                              "deletes",
                                              "jumps",
                                              "progress_requests",
                                              "slow_reads",
                                              "run",
                                              "recover",
                                              "may_lose",
                                              "machine",
                                              "tests",
                                              "administration",
                                              "abandon",
                                              "remote_drivers",
                                              "address",
                                              "lookups",
                                              "record"};
    if (replaced.contains(word.key) || of_servers.contains(word.key) ||
        of_servers.contains(word.map))
      continue;
    EXPECT_NE(all.find(word.key + ":"), all.npos) << word.map << ": " << word.key;
  }
}

TEST(Writer, shipped_scenarios_read_back_equal) {
  for (const auto& file : shipped_files()) {
    expect_reads_back(std::get<Scenario>(read_scenario(file)));
    if (HasFatalFailure()) FAIL() << file;
  }
}

TEST(Writer, extreme_numbers_read_back_equal) {
  Scenario s = good(with_steps("  - {fault: loss, percent: 5}"));
  s.seed = ~std::uint64_t{0};
  s.workload.emplace();
  for (const double rate : {0.0, 1e-7, 1.0 / 3, 999'999.9999, 1e6, 5e-324}) {
    s.workload->rate = rate;
    expect_reads_back(s);
  }
}

TEST(Writer, keeps_lines_within_100_columns) {
  for (const auto& file : shipped_files()) {
    std::istringstream lines(write_scenario(std::get<Scenario>(read_scenario(file))));
    for (std::string line; std::getline(lines, line);) {
      const bool description = line.starts_with("description:");
      EXPECT_TRUE(description || line.size() <= 100) << line;
    }
  }
}

}  // namespace
}  // namespace scenario
