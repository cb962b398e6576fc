// SPDX-License-Identifier: Apache-2.0
// An event of a timeline for programs.
#pragma once

#include <string>
#include <string_view>

#include "orchestrator/report/logs/event.h"
#include "orchestrator/report/logs/narrator.h"
#include "proxy/wire/json.h"

namespace report {

// {"t":0.207,"file":"nodes/n3.jsonl","line":12,"who":"n3","topic":"leader","text":"becomes ...",
//  "evidence":{...}} and a newline. `evidence` is the event's line as it is in its file.
std::string json_line(const LogEvent& event, const LogLine& line, std::string_view evidence);

// The same fields without `evidence`, in an open object.
void add_event_fields(proxy::JsonLine& json, evidence::Where where, const LogLine& line);

}  // namespace report
