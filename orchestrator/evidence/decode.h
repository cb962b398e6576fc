// SPDX-License-Identifier: Apache-2.0
// Turns one parsed line of evidence into its event. An unknown event, a missing field and a field
// of the wrong type are errors. The caller sets the event's `where`.
#pragma once

#include <string_view>
#include <vector>

#include "orchestrator/evidence/events.h"
#include "orchestrator/json/json_record.h"
#include "proxy/wire/result.h"

namespace evidence {

// Every line starts with this. It can't occur inside a line, where quotes are escaped.
inline constexpr std::string_view kLineStart = "{\"time\"";

squall::Result<void> decode(const json::JsonRecord& line, NodeEvent& event);
squall::Result<void> decode(const json::JsonRecord& line, Operation& event);
squall::Result<void> decode(const json::JsonRecord& line, FaultEvent& event);
squall::Result<void> decode(const json::JsonRecord& line, NetworkEvent& event);
squall::Error unknown_event(std::string_view name);

// The same for the frequent events, several times faster: see plain_fields.h. Returns false if the
// line has another event or is declined for another reason; `event` is undefined then.
bool decode_plain(std::string_view line, NodeEvent& event);
bool decode_plain(std::string_view line, Operation& event);
bool decode_plain(std::string_view line, NetworkEvent& event);

// Parts of lines, read from the object that holds them.
class Fields;
class PlainFields;
Cause read_cause(Fields& cause);
Cause read_cause(PlainFields& cause);
Configuration read_configuration(Fields& members);

// All events that the logs of nodes, and faults.jsonl, can have.
std::vector<std::string_view> names_of_node_events();
std::vector<std::string_view> names_of_fault_events();

}  // namespace evidence
