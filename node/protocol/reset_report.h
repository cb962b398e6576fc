// SPDX-License-Identifier: Apache-2.0
// How the host of a server reports the effect of the fault `reset`.
#pragma once

#include <string_view>

namespace node {

// The beginning of a `printed` line. The number of connections follows.
inline constexpr std::string_view kConnectionsReset = "squall: connections reset: ";

}  // namespace node
