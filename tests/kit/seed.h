// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string>

namespace squall {

// The first seed of a random test in the tier `all`, which ctest changes with each commit. Tests of
// the smaller tiers keep fixed seeds.
inline std::uint64_t seed_of_commit() {
  const char* seed = std::getenv("SQUALL_TEST_SEED");
  return seed == nullptr ? 1 : std::stoull(seed);
}

}  // namespace squall
