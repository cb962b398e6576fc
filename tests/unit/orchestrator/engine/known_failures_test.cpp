// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/known_failures.h"

#include <gtest/gtest.h>

namespace commands {
namespace {

bool panic_is_known(const char* text, const char* detail, const char* rule = "no_crash.crashed") {
  engine::KnownFailures known;
  EXPECT_TRUE(known.add_panic(text)) << text;
  return known.covers({{rule, detail}});
}

TEST(KnownFailures, a_panic_matches_whatever_its_numbers_but_not_another_line) {
  const char* detail = "panic: index out of range [N] with length N, at raft.go:120";
  EXPECT_TRUE(panic_is_known("out of range [7] with length 3", detail));
  EXPECT_TRUE(panic_is_known(detail, detail));
  EXPECT_TRUE(panic_is_known("/home/a/raft.go:120", detail));
  EXPECT_FALSE(panic_is_known("raft.go:12", detail));
  EXPECT_FALSE(panic_is_known("range", detail, "expectations.unmet"));
  EXPECT_TRUE(panic_is_known("signal 11", "signal 11"));
  EXPECT_FALSE(panic_is_known("exit code 1", "exit code 13"));
}

TEST(KnownFailures, hide_no_other_rule_and_no_pass) {
  engine::KnownFailures known;
  ASSERT_TRUE(known.add_lines("# old\r\n\n  no_crash.hung \r\npanic: no owner\n"));
  EXPECT_TRUE(known.covers({{"no_crash.hung"}, {"no_crash.crashed", "panic: no owner"}}));
  EXPECT_FALSE(known.covers({{"no_crash.hung"}, {"election_safety.two_leaders"}}));
  EXPECT_FALSE(known.covers({}));
}

TEST(KnownFailures, are_read_from_lines_that_end_with_a_carriage_return_alone) {
  engine::KnownFailures known;
  ASSERT_TRUE(known.add_lines("# old\rno_crash.hung\r"));
  EXPECT_TRUE(known.covers({{"no_crash.hung"}}));
}

TEST(KnownFailures, refuse_what_could_match_anything_or_nothing) {
  for (const char* line :
       {"panic:", "panic: 17", "panic: : ", "no_crash", "no_crash.crashd", "a hole"})
    EXPECT_FALSE(engine::KnownFailures().add_lines(line)) << line;
}

}  // namespace
}  // namespace commands
