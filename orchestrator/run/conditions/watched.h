// SPDX-License-Identifier: Apache-2.0
// Which reports the conditions of a scenario need, beyond those that every node sends.
#pragma once

#include <optional>

#include "node/protocol/protocol.h"
#include "orchestrator/scenario/scenario.h"

namespace run {

// Nullopt if the usual reports suffice.
std::optional<node::Watch> watched_by(const scenario::Scenario& scenario);

}  // namespace run
