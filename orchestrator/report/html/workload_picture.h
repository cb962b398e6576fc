// SPDX-License-Identifier: Apache-2.0
// Writes the field `workload` of docs/reference/report-data.md.
#pragma once

#include "orchestrator/checks/workloads/record.h"
#include "proxy/wire/json.h"

namespace report {

// Writes nothing if the run's workload has no picture.
void write_workload_picture(proxy::JsonLine& json, const checks::workloads::Record& record,
                            bool plain);

}  // namespace report
