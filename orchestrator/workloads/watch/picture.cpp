// SPDX-License-Identifier: Apache-2.0
// For each key: a lane of its writes, and one for each client that watches it.
#include <ranges>

#include <fmt/format.h>

#include "orchestrator/workloads/watch/watchers.h"

namespace workloads {

Picture picture_of_watches(const std::map<std::string, WatchedKey>& keys) {
  Picture picture = Picture::titled("Writes, and the events of each watcher with their revisions",
                                    {{Severity::good, "write or event"},
                                     {Severity::plain, "reconnection"},
                                     {Severity::open, "outcome unknown"}});
  const auto mark = [&](const Call& call, raft::Time at, Severity severity, std::string label = {},
                        Violations violations = {}) {
    picture.shapes.push_back({picture.lanes.size() - 1, at, at, severity, call.ended.line,
                              std::move(label), std::move(violations)});
  };
  for (const auto& [name, key] : keys) {
    if (key.watchers.empty()) continue;
    picture.add_lane(name + " writes");
    for (const auto& [value, write] : key.writes)
      if (!write->failed())
        mark(*write, write->ended.at, write->ok() ? Severity::good : Severity::open, value);
    bool begins_client = true;
    for (const auto& [id, watcher] : key.watchers) {
      if (std::exchange(begins_client, watcher.is_last)) picture.add_lane(name + ' ' + id.first);
      for (const auto [before, call] : std::views::pairwise(watcher.answers))
        if (call->asked.stream != before->asked.stream)
          mark(*call, call->began.at, Severity::plain);
      for (const auto& [call, event, fate, violations] : watcher.sightings)
        mark(*call, call->ended.at, Severity::good,
             fate ? fmt::format("{} {}", event, fate) : event, violations);
    }
  }
  return picture;
}

}  // namespace workloads
