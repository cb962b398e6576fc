// SPDX-License-Identifier: Apache-2.0
// The history of each key in a report of etcd's robustness tests: a request gets one operation for
// each key that it wrote or whose value it saw. A violation in this history is one of the report,
// and has a small counterexample. The converse does not hold: models/etcd_replay.h judges the rest.
#pragma once

#include <cstdint>

#include "orchestrator/history/formats/etcd_requests.h"
#include "orchestrator/linearizability/history.h"

namespace linearizability::etcd {

struct KeyHistory {
  History history;
  std::uint64_t left_out = 0;  // requests that neither change a key nor show its latest value
};

KeyHistory history_by_key(const Report& report);

}  // namespace linearizability::etcd
