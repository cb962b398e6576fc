// SPDX-License-Identifier: Apache-2.0
// Writes the fields `workload` and `replicas` of docs/reference/report-data.md.
#pragma once

#include "orchestrator/workloads/picture.h"
#include "proxy/wire/json.h"

namespace report {

// Writes nothing if the picture is empty. The run began at `start`.
void write_picture(proxy::JsonLine& json, std::string_view field, const workloads::Picture& picture,
                   raft::Time start, bool plain);

}  // namespace report
