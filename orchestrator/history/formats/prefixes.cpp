// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/formats/prefixes.h"

#include <algorithm>

#include "orchestrator/history/formats/events.h"

namespace linearizability {
namespace {

std::size_t begin_of_map(std::string_view line) {
  for (std::size_t at = line.find('{'); at != line.npos; at = line.find('{', at + 1)) {
    const std::size_t next = line.find_first_not_of(" \t", at + 1);
    if (next != line.npos && (line[next] == ':' || line[next] == '"')) return at;
  }
  return line.npos;
}

bool has_field(std::string_view line, const std::string& name) {
  return line.contains(':' + name + ' ') || line.contains(name + '"') ||
         line.contains(name + '\'') || line.contains(name + "\\\"");
}

// The part of the line from its first map on, if that may be an event. A line with the fields of
// an event but no map stays whole, so that the reader rejects it.
std::string_view event_in(std::string_view line) {
  const std::size_t begin = begin_of_map(line);
  if (begin == line.npos) return has_field(line, "process") && has_field(line, "type") ? line : "";
  line.remove_prefix(begin);
  for (const std::string_view name : {":process ", ":type ", "\"process\"", "\"type\""}) {
    if (line.contains(name)) return line;
  }
  return {};
}

}  // namespace

std::optional<Unprefixed> without_prefixes(std::string_view text) {
  EventReader reader(text);
  if (Event event; reader.next(event)) {  // a prefix in brackets reads as an event of another type
    for (const std::string_view type : {"invoke", "ok", "fail", "info"}) {
      if (event.type == type) return std::nullopt;
    }
  }
  Unprefixed plain;
  bool has_events = false;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    const std::string_view event = event_in(line);
    if (!event.empty() && !has_events) {
      const std::string_view prefix = line.substr(0, line.size() - event.size());
      const bool is_data = prefix.find_first_of("{;") != prefix.npos ||
                           prefix.find_first_not_of(" \t[(") == prefix.npos;
      if (is_data) return std::nullopt;
      has_events = true;
    }
    if (event.empty() && line.find_first_not_of(" \t\r") != line.npos) ++plain.skipped;
    plain.text.append(event) += '\n';
  }
  if (!has_events) return std::nullopt;
  return plain;
}

}  // namespace linearizability
