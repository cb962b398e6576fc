// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "raft/types.h"

namespace run {

// A simulated run with a fork equals the run without it until `at`, counted from its start. Its
// later random decisions come from `seed`.
struct Fork {
  raft::Duration at{};
  std::uint64_t seed = 0;
};

}  // namespace run
