// SPDX-License-Identifier: Apache-2.0
// Transactions that append to lists and read them. A read returns the whole list, so it shows the
// order of all appends before it (Kingsbury and Alvaro 2020, section 5). These orders give the
// dependencies between transactions, and the history is serializable if and only if they have no
// cycle. With the real-time order of the transactions among the dependencies, that is strict
// serializability.
#pragma once

#include <vector>

#include "orchestrator/history/models/transactions.h"
#include "orchestrator/linearizability/model_result.h"

namespace linearizability {

// Precondition: no element is appended to a key twice. Returns one anomaly of each kind: first
// those that a single read shows, else the worst cycle.
std::vector<Anomaly> check_transactions(const Transactions& history, Consistency consistency);

}  // namespace linearizability
