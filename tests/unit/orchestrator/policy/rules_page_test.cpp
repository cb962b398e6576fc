// SPDX-License-Identifier: Apache-2.0
// Generates the table of docs/reference/rules.md. SQUALL_REWRITE=1 writes it.
#include <array>
#include <cstdlib>
#include <fstream>
#include <sstream>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "orchestrator/policy/rule.h"

namespace checks {
namespace {

std::string excuses_of(const Rule& rule) {
  const std::vector<std::pair<unsigned, std::string>> all{{by::kWipe, "wipe"},
                                                          {by::kLostWrite, "lost write"},
                                                          {by::kRecovery, "recovery"},
                                                          {by::kDeposedLeader, "deposed leader"},
                                                          {by::kStaleReads, "stale reads"},
                                                          {by::kStaleSetReads, "stale set reads"},
                                                          {by::kRepeatedWrites, "repeated writes"},
                                                          {by::kRepeatedEvents, "repeated events"},
                                                          {by::kMergedEvents, "merged events"},
                                                          {by::kUnseenWrite, "unseen write"},
                                                          {by::kFastClock, "fast clock"},
                                                          {by::kSlowNode, "slow node"},
                                                          {by::kOwnDamage, "own damage"},
                                                          {by::kUnclearReply, "unclear reply"},
                                                          {by::kAbsentPeer, "absent peer"},
                                                          {by::kDeparture, "`departs_from`"},
                                                          {by::kDiskFault, "disk fault"},
                                                          {by::kListedFault, "`explained_by`"}};
  std::string names;
  unsigned unnamed = rule.excuses;
  for (const auto& [excuse, name] : all) {
    if (rule.permits(excuse)) names += (names.empty() ? "" : ", ") + name;
    unnamed &= ~excuse;
  }
  EXPECT_EQ(unnamed, 0U) << rule.id;
  return names;
}

TEST(RulesPage, has_the_constants_of_the_checks) {
  const std::string path = SQUALL_SOURCE_DIR "/docs/reference/rules.md";
  std::ostringstream page;
  page << std::ifstream(path).rdbuf();
  std::string expected = page.str().substr(0, page.str().find("| id |"));
  expected += "| id | statement | source | class | excuses |\n|---|---|---|---|---|\n";
  for (const Rule* rule : all_rules()) {
    expected += fmt::format(
        "| `{}` | {} | {} | {} | {} |\n", rule->id, rule->statement, rule->source,
        std::array{"safety", "timing", "resource"}.at(rule->rule_class), excuses_of(*rule));
  }
  if (std::getenv("SQUALL_REWRITE") != nullptr) {
    std::ofstream(path) << expected;
  } else {
    EXPECT_EQ(page.str(), expected) << "run this test with SQUALL_REWRITE=1";
  }
}

}  // namespace
}  // namespace checks
