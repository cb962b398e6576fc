// SPDX-License-Identifier: Apache-2.0
// Reads another tool's trace by a mapping, and hands its events to the checks.
#pragma once

#include <istream>
#include <string>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/traces/trace_lines.h"

namespace traces {

// `source` is the name of a shipped mapping, or a file.
scenario::Errors read_mapping(const std::string& source, TraceMapping& mapping);

// Throws std::bad_alloc if the nodes and terms do not fit into memory.
checks::Result judge_trace(std::istream& file, const TraceMapping& mapping);

}  // namespace traces
