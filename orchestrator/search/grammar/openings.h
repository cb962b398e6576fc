// SPDX-License-Identifier: Apache-2.0
// Some seeds of a soak open with a scenario of the suite, and go on at random from the state that
// it has reached. Random faults alone hardly ever get there.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "orchestrator/search/grammar/tree.h"

namespace search {

std::vector<std::string_view> opening_texts();

struct Opening {
  Tree steps;                      // none can fail, since a soak is judged by its checks alone
  std::string snapshot_threshold;  // empty if the steps need no snapshot
};

// Consecutive seeds take them in turn, so that a short soak has each. Nothing for the turns without
// an opening.
std::optional<Opening> opening_of_turn(std::uint64_t turn);

}  // namespace search
