// SPDX-License-Identifier: Apache-2.0
// A write that has failed is no part of a history, so no counterexample can show it. But if its
// value is read, that write is the bug, or else its client has called a timeout a failure.
#pragma once

#include <optional>
#include <span>

#include "orchestrator/linearizability/history.h"
#include "orchestrator/linearizability/model_result.h"

namespace linearizability {

// The first read whose value only a failed write explains.
//
//   read ──────────── 8     the write of 8 has failed, and no other one of 8 has begun
//     write 8 ── fail
std::optional<Anomaly> read_of_failed_write(const History& history,
                                            std::span<const Operation> failed_writes);

}  // namespace linearizability
