// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "tests/kit/seed.h"
#include "tests/unit/orchestrator/linearizability/fuzz.h"

namespace linearizability {
namespace {

// Tier: all.
TEST(LongFuzz, many_small_histories_agree) {
  fuzz(squall::seed_of_commit(), 600'000, 7);
}

// Tier: all.
TEST(LongFuzz, some_larger_histories_agree) {
  fuzz(squall::seed_of_commit(), 100'000, 10);
}

}  // namespace
}  // namespace linearizability
