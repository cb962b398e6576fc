// SPDX-License-Identifier: Apache-2.0
// Set operations and transactions, as the events of a Jepsen history.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "proxy/wire/result.h"

namespace node {

// The event for `text`, a line of history.jsonl. Empty for an operation on a register, whose key is
// added to `registers`. Fails on any other operation.
squall::Result<std::string> jepsen_line(std::string_view text, std::set<std::string>& registers);

}  // namespace node
