// SPDX-License-Identifier: Apache-2.0
// A history may begin with keys that already have a value. If the caller does not say so, the first
// reads contradict the history.
#pragma once

#include <optional>

#include "orchestrator/linearizability/check.h"
#include "orchestrator/linearizability/history.h"

namespace linearizability {

struct EarlierValue {
  Value value = kNil;
  bool may_be_written = false;  // by a write that overlaps the first read
};

// The value that keys seem to have had before the history began: in each key that is not
// linearizable, the operation that returned a value first returned this one, and no operation
// had finished writing it by then.
std::optional<EarlierValue> earlier_value(const History& history, const HistoryResult& result);

}  // namespace linearizability
