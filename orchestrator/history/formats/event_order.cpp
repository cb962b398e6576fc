// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/formats/event_order.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <vector>

#include <fmt/format.h>

namespace linearizability {
namespace {

using squall::Error;
using squall::Result;

struct Numbered {
  std::uint64_t index = 0;
  FormReader::Place place;
};

Result<std::vector<Numbered>> sorted_by_index(std::string_view text) {
  std::vector<Numbered> events;
  EventReader reader(text);
  Event event;
  while (reader.next(event)) {
    if (!event.index) {
      return Error{
          fmt::format("{}: the event has no index, but other events are numbered, and not in order",
                      event.line)};
    }
    events.push_back({*event.index, reader.place()});
  }
  if (!reader.error().empty()) return Error{reader.error()};
  std::stable_sort(events.begin(), events.end(),
                   [](const Numbered& a, const Numbered& b) { return a.index < b.index; });
  const auto twice =
      std::adjacent_find(events.begin(), events.end(),
                         [](const Numbered& a, const Numbered& b) { return a.index == b.index; });
  if (twice == events.end()) return events;
  return Error{
      fmt::format("{}: this event and that of line {} both have the index {}; a file may "
                  "hold one history only",
                  std::next(twice)->place.line, twice->place.line, twice->index)};
}

}  // namespace

Result<bool> read_in_order(std::string_view text, const EventSink& sink) {
  EventReader reader(text);
  Event event;
  std::optional<std::uint64_t> last;
  bool in_order = true;
  const auto add = [&]() -> Result<void> {
    const Result<void> added = sink.add(event);
    if (added) return {};
    return Error{fmt::format("{}: {}", event.line, added.error())};
  };
  sink.clear();
  Result<void> added_all;  // a rejection counts only if the later lines are in order, too
  while (in_order && reader.next(event)) {
    in_order = !event.index || !last || *event.index > *last;
    if (event.index) last = event.index;
    if (in_order && added_all) added_all = add();
  }
  if (in_order && !added_all) return Error{added_all.error()};
  if (!reader.error().empty()) return Error{reader.error()};
  if (in_order) return false;

  const Result<std::vector<Numbered>> events = sorted_by_index(text);
  if (!events) return Error{events.error()};
  sink.clear();
  for (const Numbered& numbered : *events) {
    reader.go_back(numbered.place);
    if (!reader.next(event)) return Error{reader.error()};
    if (const Result<void> added = add(); !added) return Error{added.error()};
  }
  return true;
}

}  // namespace linearizability
