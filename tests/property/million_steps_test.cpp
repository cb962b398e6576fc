// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "tests/kit/seed.h"
#include "tests/property/batch.h"

namespace raft::property {
namespace {

// Tier: all.
TEST(RandomScripts, keep_the_invariants_for_a_million_steps) {
  play_batch(squall::seed_of_commit(), 1'000'000);
}

}  // namespace
}  // namespace raft::property
