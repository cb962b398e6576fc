// SPDX-License-Identifier: Apache-2.0
// What each workload's folder defines. Only those folders and the list in workload.cpp include
// this.
#pragma once

#include "orchestrator/workloads/workload.h"

namespace workloads {

extern const Implementation kSet, kTransactions, kLocks, kWatch, kQueue;

Analysis decide_set(const Record& record, const checks::Model& model);
Analysis decide_transactions(const Record& record, const checks::Model& model);
Analysis decide_locks(const Record& record, const checks::Model& model);
Analysis decide_queue(const Record& record, const checks::Model& model);
Analysis decide_watch(const Record& record, const checks::Model& model);

}  // namespace workloads
