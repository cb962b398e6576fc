// SPDX-License-Identifier: Apache-2.0
// How far back the replay remembers a run. A run may last a day, so what is settled is forgotten:
// the entries that a client saw acknowledged long ago, and the requests that have ended and can't
// take effect any more. What is in flight is never forgotten, however old it is: a request without
// an outcome, an entry that a node may read from its disk at the next start.
//
// docs/reference/checks.md says what the checks can't prove about the forgotten part.
#pragma once

#include <cstddef>
#include <cstdint>

#include "raft/types.h"

namespace replay {

struct Horizon {
  raft::Index index{1};           // the entries before this one are forgotten
  std::uint64_t invocations = 0;  // so many requests were invoked before; all of them have ended
};

// So many entries and answers are remembered at least. A shorter run is remembered as a whole.
inline constexpr std::size_t kRemembered = std::size_t{1} << 14;

// If the nodes report no log, only answers are remembered, and this many are enough: a check that
// misses a forgotten one reads the run again (checks/check.h).
inline constexpr std::size_t kRememberedAnswers = std::size_t{1} << 12;

}  // namespace replay
