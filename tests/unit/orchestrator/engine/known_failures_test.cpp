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

TEST(KnownFailures, can_be_limited_to_a_scenario_by_the_end_of_its_path) {
  engine::KnownFailures known;
  ASSERT_TRUE(known.add_lines("when ./five/a.yaml: expectations.unmet\nwhen kill: no_crash.hung"));
  const auto covers = [&known](const char* path, const char* rule = "expectations.unmet") {
    return known.for_run({}, {}, path).covers({{rule}});
  };
  EXPECT_TRUE(covers("/s/five/a.yaml"));
  EXPECT_FALSE(covers("/s/three/a.yaml"));
  EXPECT_FALSE(covers("/s/twenty-five/a.yaml"));
  EXPECT_FALSE(covers("/s/kill", "no_crash.hung"));
}

TEST(KnownFailures, accept_the_line_that_names_an_unlisted_one) {
  const engine::BrokenRules broken{
      {"expectations.unmet", "n1, n2: " + std::string(90, 'x') + "\ty "}};
  engine::KnownFailures other;
  ASSERT_TRUE(other.add_list("no_crash.hung,set.lost_write"));
  const std::string printed = other.unlisted_text(broken);
  const std::string entry = printed.substr(printed.find(": ") + 2);
  engine::KnownFailures from_file;
  engine::KnownFailures from_flag;
  ASSERT_TRUE(from_file.add_lines(entry));
  ASSERT_TRUE(from_flag.add_list("no_crash.hung," + entry.substr(0, entry.size() - 1)));
  for (const engine::KnownFailures& known : {from_file, from_flag}) {
    EXPECT_TRUE(known.covers(broken));
    EXPECT_FALSE(known.covers({{"expectations.unmet", "n1"}}));
  }
}

TEST(KnownFailures, refuse_what_could_match_anything_or_nothing) {
  for (const char* line :
       {"panic:", "panic: 17", "panic: : ", "no_crash", "no_crash.crashd", "a hole"})
    EXPECT_FALSE(engine::KnownFailures().add_lines(line)) << line;
}

}  // namespace
}  // namespace commands
