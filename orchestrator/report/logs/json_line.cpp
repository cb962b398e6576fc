// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/logs/json_line.h"

#include "proxy/wire/json.h"
#include "proxy/wire/seconds.h"

namespace report {

std::string json_line(const LogEvent& event, const LogLine& line, std::string_view evidence) {
  const evidence::Where where = where_of(event);
  std::string out;
  proxy::JsonLine(out)
      .field("t", squall::in_seconds(line.at))
      .field("file", evidence::file_name(where.file))
      .field("line", where.line)
      .field("who", line.who)
      .field("topic", name_of(line.topic))
      .field("text", line.text)
      .raw("evidence", evidence)
      .end_line();
  return out;
}

}  // namespace report
