// SPDX-License-Identifier: Apache-2.0
// What the drain has shown of a queue as a whole: whether it serves, and whether its replicas
// agree.
#pragma once

#include "orchestrator/workloads/analysis.h"
#include "orchestrator/workloads/queue/history.h"

namespace workloads::queue {

// The first of the empty fetches with which the drain has ended. Null if it did not get so far.
const Call* empty_since(const QueueHistory& queue);

void judge_endings(const std::map<std::string, QueueHistory>& queues, const Record& record,
                   Analysis& analysis);

}  // namespace workloads::queue
