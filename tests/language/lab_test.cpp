// SPDX-License-Identifier: Apache-2.0
// The scenarios of the lab do as much as the lab's tests: a file that passes because it does less
// fails here.
#include <gtest/gtest.h>

#include "orchestrator/scenario/files.h"
#include "tests/language/played.h"

namespace language {
namespace {

const std::string kLab = SQUALL_SOURCE_DIR "/scenarios/lab/";

Played lab(const std::string& name, const scenario::Overrides& overrides = {}) {
  return Played(scenario::read_scenario(std::filesystem::path(kLab + name + ".yaml"), overrides));
}

TEST(Lab, has_28_tests_of_raft_and_23_of_the_key_value_store) {
  std::map<std::string, int> tagged;
  for (const auto& file : scenario::scenario_files({kLab}))
    ++tagged[std::get<scenario::Scenario>(scenario::read_scenario(file)).tags.at(1)];
  EXPECT_EQ(tagged, (std::map<std::string, int>{{"kv", 23}, {"raft", 28}}));
}

// The commands that a test commits, by the output on the course's page of 2022, or by its steps.
struct Commits {
  const char* name;
  double commands;
  double tolerance;  // as a share; 0 if the steps leave nothing to chance
  friend void PrintTo(const Commits& commits, std::ostream* out) { *out << commits.name; }
};
constexpr Commits kCommits[] = {
    {"basic_agree", 3, 0},
    {"rpc_bytes", 11, 0},
    {"fail_agree", 7, 0.15},
    {"fail_no_agree", 3, 0.34},
    {"concurrent_starts", 6, 0},
    {"rejoin", 4, 0},
    {"backup", 102, 0.02},
    {"count", 12, 0},
    {"persist1", 6, 0},
    {"persist2", 16, 0},
    {"persist3", 4, 0},
    {"figure8", 32, 0.4},
    {"unreliable_agree", 246, 0},
    {"figure8_unreliable", 308, 0.5},
    {"reliable_churn", 1544, 0.5},
    {"unreliable_churn", 906, 0.5},
    {"snapshot_basic", 192, 0.3},
    {"snapshot_install", 336, 0.2},
    {"snapshot_install_unreliable", 341, 0.2},
    {"snapshot_install_crash", 339, 0.2},
    {"snapshot_install_un_crash", 336, 0.2},
    {"snapshot_all_crash", 58, 0.25},
    {"snapshot_init", 14, 0},
    {"kv_speed", 1002, 0},
    {"kv_snapshot_size", 800, 0},
};

class LabCommits : public testing::TestWithParam<Commits> {};

TEST_P(LabCommits, are_as_many_as_in_the_lab) {
  const auto [name, commands, tolerance] = GetParam();
  const int seeds = tolerance < 0.4 ? 1 : 5;
  double total = 0;
  for (int seed = 1; seed <= seeds; ++seed) {
    // Not every seed reaches the scenario's own points. `squall run` would try further ones.
    const Played run = lab(name, {"seed=" + std::to_string(seed), "points=[election.won]"});
    EXPECT_EQ(run.failures + run.doubts, "");
    total += run.commits;
  }
  EXPECT_NEAR(total / seeds, commands, commands * tolerance);
}

// Tier: all.
INSTANTIATE_TEST_SUITE_P(Lab, LabCommits, testing::ValuesIn(kCommits));

// The lab sleeps 30 s on average, and each of its 32 commands costs a leader.
TEST(Lab, figure8_crashes_and_elects_as_often_as_the_lab) {
  const Played run = lab("figure8");
  EXPECT_EQ(run.steps("submit 1 command"), 1000);
  EXPECT_NEAR(run.steps("sleep 0ms to 499ms"), 100, 30);
  EXPECT_NEAR(run.seconds, 31.2, 9);
  EXPECT_NEAR(run.tally.kills, 32, 12);
  EXPECT_GT(run.tally.terms, run.tally.kills);
}

TEST(Lab, random_and_repeated_steps_are_as_many_as_in_the_lab) {
  EXPECT_EQ(lab("many_elections").steps("wait until a node leads and all"), 11);
  EXPECT_EQ(lab("figure8_unreliable").steps("submit 1 command"), 1000);
  EXPECT_EQ(lab("unreliable_churn").steps("sleep 700ms"), 20);
  EXPECT_EQ(lab("snapshot_install_crash").tally.kills, 30U);
  EXPECT_EQ(lab("kv_unreliable_one_key").tally.operations, 50U);
  const Played generic = lab("kv_persist_partition_unreliable");
  EXPECT_EQ(generic.tally.kills, 15U);
  EXPECT_EQ(generic.steps("partition"), 15);
}

}  // namespace
}  // namespace language
