// SPDX-License-Identifier: Apache-2.0
// Writes the lines of faults.jsonl and history.jsonl. docs/reference/evidence.md describes them;
// decode.h reads them back.
#pragma once

#include <string>

#include "orchestrator/evidence/run_events.h"

namespace evidence {

// Append the event's line to `out`. `wall_offset` is the wall clock, as time since 1970, minus the
// clock of the event's time.
void append_line(std::string& out, const FaultEvent::Detail& event, raft::Time at,
                 raft::Duration wall_offset);
void append_line(std::string& out, const Operation& event, raft::Duration wall_offset);

// Gives `logged` the values that a reader would find in the line of `event`, apart from `where`.
void copy_logged_fields(const Operation& event, Operation& logged);

}  // namespace evidence
