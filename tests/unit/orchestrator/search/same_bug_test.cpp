// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/same_bug.h"

#include <gtest/gtest.h>

#include "orchestrator/search/campaign/failure.h"

namespace search {
namespace {

Trial failed(const std::string& check, const std::string& message, const std::string& stuck = "") {
  Trial trial;
  trial.verdict = TrialVerdict::fail;
  trial.check = check;
  trial.message = message;
  trial.signatures = {signature_of(check, message)};
  trial.account = "  fail     " + check + "\n           " + message + "\n" + stuck;
  return trial;
}

Trial panicked(const std::string& cause) {
  return failed("no_crash",
                "No crash: n1 (incarnation 1) ended unexpectedly, with exit code 1: the program "
                "ended with exit code 2: panic: runtime error: " +
                    cause);
}

Trial stuck_at(const std::string& waits) {
  return failed("convergence", "The nodes did not converge.",
                "  n2 is stuck: Start has not returned. Its goroutines wait:\n" + waits);
}

TEST(SameBug, is_a_panic_with_the_same_words_at_the_same_line) {
  const Trial first = panicked("index out of range [7] with length 3, at /a/raft.go:12");
  EXPECT_TRUE(
      is_same_bug(first, panicked("index out of range [2] with length 1, at /a/raft.go:12")));
  EXPECT_FALSE(
      is_same_bug(first, panicked("index out of range [7] with length 3, at /a/raft.go:90")));
  EXPECT_FALSE(is_same_bug(first, panicked("slice bounds out of range [:7], at /a/raft.go:12")));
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
  const Trial moving = failed("convergence", "The nodes did not converge.");
  const Trial stuck = stuck_at("    for a lock at raft.go:134 ticker\n");
  EXPECT_TRUE(is_same_bug(moving, moving));
  EXPECT_FALSE(is_same_bug(stuck, moving));
  EXPECT_FALSE(is_same_bug(moving, stuck));
}

TEST(SameBug, of_safety_does_not_depend_on_a_stuck_node) {
  const std::string message = "n1 and n2 both led term 3.";
  EXPECT_TRUE(is_same_bug(failed("election_safety", message, "  n3 is stuck: for good\n"),
                          failed("election_safety", message)));
}

TEST(SameBug, misses_the_same_expectation) {
  const auto missed = [](const std::string& end) {
    return failed("expectations",
                  "Expected: a node leads, all others follow it, no node is down "
                  "or paused, and " +
                      end);
  };
  const Trial first = missed("n1 has applied entry 7. Observed: it has 3");
  EXPECT_TRUE(is_same_bug(first, missed("n2 has applied entry 4. Observed: it has 1")));
  EXPECT_FALSE(is_same_bug(first, missed("n1 has a snapshot. Observed: it has 3")));
}

}  // namespace
}  // namespace search
