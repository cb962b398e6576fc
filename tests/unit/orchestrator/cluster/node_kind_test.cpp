// SPDX-License-Identifier: Apache-2.0
// Nodes start with the settings of the scenario, and every valid scenario gives valid settings.
#include "orchestrator/cluster/node_kind.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "node/server/settings_text.h"
#include "tests/kit/seed.h"
#include "tests/language/random_scenario.h"
#include "tests/unit/orchestrator/scenario/texts.h"

namespace scenario {
namespace {

constexpr raft::NodeId kSecond{2};

void expect_valid_node_settings(std::uint64_t first, std::uint64_t seeds) {
  for (std::uint64_t seed = first; seed < first + seeds; ++seed) {
    const Scenario scenario = random_scenario(seed);
    for (raft::NodeId node{1}; node.value <= scenario.cluster.nodes; ++node) {
      const node::ServerSettings settings = cluster::server_settings(scenario, node, 1);
      const char* invalid = raft::why_invalid(settings.raft);
      ASSERT_EQ(invalid, nullptr) << "seed " << seed << ": " << invalid;
    }
  }
}

// Tier: all.
TEST(NodeKind, every_valid_scenario_gives_valid_node_settings) {
  expect_valid_node_settings(squall::seed_of_commit(), 1000);
}

TEST(NodeKind, every_valid_scenario_gives_valid_node_settings_in_a_sample) {
  expect_valid_node_settings(1, 50);
}

TEST(NodeKind, nodes_have_their_own_settings_and_a_common_configuration) {
  const Scenario scenario =
      good(with_lines("cluster: {nodes: 4, voters: [n1, n2], learners: [n4], max_sessions: 9,\n"
                      "  node_settings: {n2: {snapshot_threshold: 5, pre_vote: false}}}"));
  const raft::Configuration members{{{1}, {2}}, {}, {{4}}};
  for (raft::NodeId node{1}; node.value <= 4; ++node) {
    const node::ServerSettings settings = cluster::server_settings(scenario, node, 3);
    EXPECT_EQ(settings.raft.self, node);
    EXPECT_EQ(settings.raft.first_configuration, members);
    EXPECT_EQ(settings.incarnation, 3U);
    EXPECT_EQ(settings.max_sessions, 9U);
    EXPECT_EQ(settings.snapshot_threshold, node == kSecond ? 5U : 10'000U);
    EXPECT_EQ(settings.raft.pre_vote, node != kSecond);
  }
}

TEST(NodeKind, the_command_line_carries_all_settings) {
  const Scenario scenario = random_scenario(3);
  const node::ServerSettings settings = cluster::server_settings(scenario, raft::NodeId{1}, 2);
  const std::vector<std::string> argv =
      cluster::node_command("/bin", scenario.cluster, settings, {"ipc://network", "ipc://control"},
                            evidence::RunFolder{"/run"});
  const auto option = std::find(argv.begin(), argv.end(), "--settings");
  ASSERT_LT(option + 1, argv.end());
  auto read = node::read_settings(*(option + 1), {});
  ASSERT_TRUE(read) << read.error();
  EXPECT_EQ(read->snapshot_threshold, settings.snapshot_threshold);
  EXPECT_EQ(read->max_sessions, settings.max_sessions);
  read->raft.self = settings.raft.self;
  EXPECT_EQ(read->raft, settings.raft);
}

}  // namespace
}  // namespace scenario
