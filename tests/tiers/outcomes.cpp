// SPDX-License-Identifier: Apache-2.0
// A case for each way to end. discovery_test.py checks the exit codes.
#include <cstdio>
#include <cstdlib>

#include <gtest/gtest.h>

TEST(Case, passes) {
  SUCCEED();
}

TEST(Case, skips) {
  GTEST_SKIP() << "it must";
}

TEST(Case, fails) {
  std::puts("[  SKIPPED ] is only text");
  FAIL();
}

TEST(Case, exits) {
  std::exit(0);
}

TEST(Case, DISABLED_off) {
  FAIL();
}
