// SPDX-License-Identifier: Apache-2.0
// What two faults of one type do to a machine together.
#pragma once

#include <optional>

#include "node/protocol/machine_faults.h"

namespace run {

// One fault that has the effects of both, or nullopt if there is none. Amounts add up, and all else
// must agree. For example, a clock with `rate: 0.2` and one with `jump: 1s` are a slow clock that
// has jumped, but no clock runs at the rates 0.2 and 3.
// Precondition: both are of the same type.
std::optional<node::MachineFault> combined(const node::MachineFault& one,
                                           const node::MachineFault& other);

}  // namespace run
