// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/linearizability/formats/prefixes.h"

#include <algorithm>

#include "orchestrator/linearizability/formats/events.h"

namespace linearizability {
namespace {

// The part of the line from its first map on, if that may be an event.
std::string_view event_in(std::string_view line) {
  const std::size_t begin = std::min(line.find("{:"), line.find("{\""));
  if (begin == line.npos) return {};
  line.remove_prefix(begin);
  for (const std::string_view name : {":process ", ":type ", "\"process\"", "\"type\""}) {
    if (line.find(name) != line.npos) return line;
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
