// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/json_line.h"

#include "proxy/wire/json.h"
#include "proxy/wire/seconds.h"

namespace report {

void add_event_fields(proxy::JsonLine& json, evidence::Where where, const LogLine& line) {
  json.field("t", squall::in_seconds(line.at))
      .field("file", evidence::file_name(where.file))
      .field("line", where.line)
      .field("who", line.who)
      .field("topic", name_of(line.topic))
      .field("text", line.text);
}

std::string json_line(const LogEvent& event, const LogLine& line, std::string_view evidence) {
  std::string out;
  proxy::JsonLine json(out);
  add_event_fields(json, where_of(event), line);
  json.raw("evidence", evidence).end_line();
  return out;
}

}  // namespace report
