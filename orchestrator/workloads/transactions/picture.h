// SPDX-License-Identifier: Apache-2.0
// A lane for each transaction of the first anomaly, and below them one for each client.
#pragma once

#include "orchestrator/history/models/list_append.h"
#include "orchestrator/workloads/picture.h"
#include "orchestrator/workloads/record.h"

namespace workloads {

struct Exhibit {
  std::string name;
  std::vector<const Call*> calls{};
  std::vector<linearizability::Dependency> to_next{};  // empty unless the calls form a cycle
  Violations violations{};                             // empty if the isolation level allows it
};
struct WrongTransaction {
  std::string fate;
  Violations violations;
};

Picture picture_of_transactions(const Record& record, const std::vector<const Call*>& calls,
                                const std::vector<Exhibit>& exhibits,
                                const std::map<const Call*, WrongTransaction>& wrong);

}  // namespace workloads
