// SPDX-License-Identifier: Apache-2.0
// Generates the table of docs/reference/rules.md. SQUALL_REWRITE=1 writes it.
#include <cstdlib>
#include <fstream>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "orchestrator/catalog/rule.h"

namespace checks {
namespace {

std::string notes_on(const Rule& rule) {
  const std::vector<std::pair<unsigned, std::string>> all{{by::kLostWrite, "lost write"},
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
  std::vector<std::string> notes;
  if (rule.rule_class != Rule::safety)
    notes.emplace_back(rule.rule_class == Rule::timing ? "**timing**" : "**resource**");
  if (!rule.permits(by::kWipe)) notes.emplace_back("**no wipe**");
  unsigned unnamed = rule.excuses & ~by::kWipe;
  for (const auto& [excuse, name] : all) {
    if (rule.permits(excuse)) notes.push_back(name);
    unnamed &= ~excuse;
  }
  EXPECT_EQ(unnamed, 0U) << rule.id;
  return fmt::format("{}", fmt::join(notes, ", "));
}

TEST(RulesPage, has_the_constants_of_the_checks) {
  const std::string path = SQUALL_SOURCE_DIR "/docs/reference/rules.md";
  std::ostringstream page;
  page << std::ifstream(path).rdbuf();
  std::string expected = page.str().substr(0, page.str().find("| id |"));
  expected += "| id | statement | source | class and excuses |\n|---|---|---|---|\n";
  for (const Rule* rule : all_rules()) {
    expected += fmt::format("| `{}` | {} | {} | {} |\n", rule->id, rule->statement, rule->source,
                            notes_on(*rule));
  }
  if (std::getenv("SQUALL_REWRITE") != nullptr) {
    std::ofstream(path) << expected;
  } else {
    EXPECT_EQ(page.str(), expected) << "run this test with SQUALL_REWRITE=1";
  }
}

}  // namespace
}  // namespace checks
