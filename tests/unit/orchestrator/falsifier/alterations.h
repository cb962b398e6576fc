// SPDX-License-Identifier: Apache-2.0
// The ways in which a test makes the evidence of a correct run false.
#pragma once

#include <cstdint>
#include <string>

#include "tests/unit/orchestrator/falsifier/logs.h"

namespace falsifier {

// Alters a line from the middle of those with this event. `log` is "nodes", "network", "faults" or
// "history". `how` is "removed", "doubled", or the field that gets another value: "cause.term".
// Throws std::runtime_error if the logs have no such line.
void alter_line(Logs& logs, const std::string& log, const std::string& event,
                const std::string& how);

// Gives a field this value, which is JSON, in all lines of the event in all logs.
void set_field(Logs& logs, const std::string& event, const std::string& field,
               const std::string& value);

// Adds the microseconds to the time of each line.
void shift(Lines& lines, std::int64_t by);

// Adds a line that reports a stall of two seconds after the last line of this event.
void add_stall(Lines& lines, const std::string& after);

}  // namespace falsifier
