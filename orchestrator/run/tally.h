// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <vector>

namespace run {

// Counters for the summary of a run.
struct Tally {
  unsigned kills = 0;
  unsigned restarts = 0;
  unsigned terms = 0;                           // that had a leader
  std::uint64_t operations = 0;                 // ended by the workload's clients
  std::vector<std::uint64_t> random_offsets{};  // see RunContext
};

}  // namespace run
