// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/same_bug.h"

#include <gtest/gtest.h>

namespace search {
namespace {

Trial failed(const checks::BrokenRule& broken, const std::string& stuck = "") {
  Trial trial;
  trial.verdict = TrialVerdict::fail;
  trial.check = broken.rule.substr(0, broken.rule.find('.'));
  trial.broken = {broken};
  if (!stuck.empty()) trial.stuck = {report::waits_in(stuck)};
  return trial;
}

Trial stuck_at(const std::string& waits) {
  return failed({"convergence.timed_out"},
                "Start has not returned. Its goroutines wait:\n" + waits);
}

TEST(SameBug, has_the_same_rule_and_detail_whatever_its_message) {
  const Trial first = failed({"no_crash.crashed", "panic: a, at raft.go:12"});
  Trial reworded = first;
  reworded.message = "Other words.";
  EXPECT_TRUE(is_same_bug(first, reworded));
  EXPECT_FALSE(is_same_bug(first, failed({"no_crash.crashed", "panic: a, at raft.go:90"})));
  EXPECT_FALSE(
      is_same_bug(failed({"election_safety.two_votes"}), failed({"election_safety.term_fell"})));
}

TEST(SameBug, may_show_after_another_rule_has_broken) {
  Trial other = failed({"election_safety.two_votes"});
  other.broken.push_back({"election_safety.two_leaders"});
  EXPECT_TRUE(is_same_bug(failed({"election_safety.two_leaders"}), other));
}

TEST(SameBug, is_stuck_at_the_same_place_whoever_else_waits) {
  const std::string sends = "    to send on a channel at raft.go:158 applier\n";
  const std::string ticks = "    for a lock at raft.go:134 ticker\n";
  const Trial first = stuck_at(sends + ticks + "    for a lock at raft.go:97 Append (18 times)\n");
  EXPECT_TRUE(is_same_bug(first, stuck_at(sends + ticks)));
  EXPECT_TRUE(is_same_bug(first, stuck_at(sends + "    for a lock at raft.go:97 Append\n")));
  EXPECT_FALSE(is_same_bug(first, stuck_at("    on a WaitGroup at raft.go:60 elect\n" + ticks)));
}

TEST(SameBug, is_stuck_only_if_the_first_run_was) {
  const Trial moving = failed({"convergence.timed_out"});
  const Trial stuck = stuck_at("    for a lock at raft.go:134 ticker\n");
  EXPECT_TRUE(is_same_bug(moving, moving));
  EXPECT_FALSE(is_same_bug(stuck, moving));
  EXPECT_FALSE(is_same_bug(moving, stuck));
}

TEST(SameBug, of_safety_does_not_depend_on_a_stuck_node) {
  const checks::BrokenRule broken{"election_safety.two_leaders"};
  EXPECT_TRUE(is_same_bug(failed(broken, "for good"), failed(broken)));
}

}  // namespace
}  // namespace search
