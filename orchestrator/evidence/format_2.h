// SPDX-License-Identifier: Apache-2.0
// Upgrades the events of formats 1 and 2. Their lines may lack these fields of format 3:
//
//   - `facts` of `printed`, and `fills_log` of `sent`;
//   - `identity` and `livelock` of `node_exited`, and `identity` of the clerks' failure;
//   - `moves_leader` of `step`, and `reads` of `answered_late`.
//
// Most of these facts were in sentences. Their wording is frozen here, so that today's can change.
#pragma once

#include "orchestrator/evidence/events.h"
#include "orchestrator/json/json_record.h"

namespace evidence {

// `event` was decoded from `line`.
void upgrade(json::JsonValue line, NodeEvent& event);
void upgrade(json::JsonValue line, FaultEvent& event);

}  // namespace evidence
