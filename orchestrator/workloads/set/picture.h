// SPDX-License-Identifier: Apache-2.0
// A lane for each fate of the elements, with a mark at the time of each add.
#pragma once

#include <functional>

#include "orchestrator/history/models/set_fates.h"
#include "orchestrator/workloads/picture.h"
#include "orchestrator/workloads/record.h"

namespace workloads {

struct SetAnomalyOf {
  const linearizability::ElementFate* element = nullptr;
  std::size_t severity = 0;  // the most severe is 0
  const char* fate = nullptr;
  std::size_t violation = 0;
};

Picture picture_of_set(const Record& record, const std::vector<linearizability::ElementFate>& fates,
                       const std::vector<SetAnomalyOf>& anomalies,
                       const std::function<Moment(const linearizability::SetOperation*)>& end_of);

}  // namespace workloads
