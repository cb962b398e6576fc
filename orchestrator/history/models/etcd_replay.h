// SPDX-License-Identifier: Apache-2.0
// Judges a report of etcd's robustness tests as a whole. The revisions in the answers give the
// order of the requests, so squall executes them in this order and compares every field of every
// answer. Only the gaps (etcd_schedule.h) need a search. After a wrong answer it returns to the
// latest gap that can have caused it (conflict-directed backjumping; Prosser 1993).
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "orchestrator/history/formats/etcd_requests.h"
#include "orchestrator/linearizability/model_result.h"

namespace linearizability::etcd {

// Without an anomaly and a doubt, the report is linearizable.
struct ReplayResult {
  std::optional<Anomaly> anomaly{};
  std::string doubt{};  // why the replay cannot decide
};

// `budget` bounds the steps of the search. The first execution of each request is free.
ReplayResult replay(const Report& report, std::uint64_t budget);

// One request makes each revision, revisions grow in real time, a compacted revision is gone, and
// so is a revoked lease. Reads agree with each other and with the answered puts about what a
// revision put. Returns the first violation.
std::optional<Anomaly> check_revisions(const Report& report);

}  // namespace linearizability::etcd
