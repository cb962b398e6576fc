// SPDX-License-Identifier: Apache-2.0
// Transactions that append to lists and read them. A read returns the whole list, so it shows the
// order of all appends before it (Kingsbury and Alvaro 2020, section 5). These orders give the
// dependencies between transactions, and the history is serializable if and only if they have no
// cycle. With the real-time order of the transactions among the dependencies, that is strict
// serializability.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/history/models/dependencies.h"
#include "orchestrator/history/models/transactions.h"
#include "orchestrator/linearizability/model_result.h"

namespace linearizability {

struct TransactionFindings {
  // One of each kind: first those that a single read shows, else the worst cycle.
  std::vector<Anomaly> anomalies;
  // The worst cycle, whether the level forbids it or not. It is sought only if no single read shows
  // an anomaly.
  std::string cycle_name;
  std::vector<Dependencies::Step> cycle;
  // The lines of the transactions that have a part in an anomaly or in any cycle.
  std::set<std::uint32_t> involved;
  std::string doubt;  // why a history without an anomaly may still violate the level
};
// Precondition: no element is appended to a key twice.
TransactionFindings check_transactions(const Transactions& history, Consistency consistency);
// The same check, which also finds the cycles that the level allows.
TransactionFindings examine_transactions(const Transactions& history, Consistency consistency);

}  // namespace linearizability
