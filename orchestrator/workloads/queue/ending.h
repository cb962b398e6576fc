// SPDX-License-Identifier: Apache-2.0
// What the drain has shown of a queue as a whole: whether it serves, and whether its replicas
// agree.
//
//   the last fetches all fail, for the whole grace period       queue.unavailable
//   two nodes report different digests, also after that time    queue.replicas_differ
//   they list different members                                 queue.members_differ
//   they differ, but were asked for a shorter time              unknown
//   a node of a healthy cluster never reports its replica       unknown
//
// A node that has a damaged file or stays down is not compared. If the queue was resized, it may
// then lack a quorum, and is not judged at all. The ledger shows both.
#pragma once

#include "orchestrator/workloads/analysis.h"
#include "orchestrator/workloads/queue/history.h"

namespace workloads::queue {

// The first of the empty fetches with which the drain has ended. Null unless they span so many ack
// timeouts.
const Call* empty_since(const QueueHistory& queue, int timeouts);

void judge_endings(const std::map<std::string, QueueHistory>& queues, const Record& record,
                   Analysis& analysis);

}  // namespace workloads::queue
