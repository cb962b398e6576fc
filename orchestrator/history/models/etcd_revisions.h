// SPDX-License-Identifier: Apache-2.0
// The rules for the revisions in etcd's answers that need no search.
#pragma once

#include <optional>

#include "orchestrator/history/formats/etcd_requests.h"
#include "orchestrator/linearizability/model_result.h"

namespace linearizability::etcd {

// One request makes each revision, revisions grow in real time, a compacted revision is gone, and
// so is a revoked lease. Reads agree with each other and with the answered puts about what a
// revision put. Returns the first violation.
std::optional<Anomaly> check_revisions(const Report& report);

}  // namespace linearizability::etcd
