// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/look_up.h"

#include <optional>
#include <set>

namespace evidence {
namespace {

template <class Event>
std::optional<Event> event_at(const std::filesystem::path& folder, Where line) {
  std::optional<Event> found;
  each_event<Event>(folder, line.file, [&](const Event& event) {
    if (event.where.line == line.line) found = event;
    return !found;
  });
  return found;
}

}  // namespace

raft::Time start_of(const std::filesystem::path& folder) {
  EventReader<FaultEvent> reader(folder, Where::kFaults);
  const FaultEvent* first = reader.next();
  return first ? first->at : raft::Time{};
}

unsigned offers_of(const std::filesystem::path& folder) {
  EventReader<FaultEvent> reader(folder, Where::kFaults);
  const FaultEvent* first = reader.next();
  const auto* started = first ? std::get_if<RunStarted>(&first->detail) : nullptr;
  return started ? started->offers() : offer::kAll;
}

raft::NodeId node_of_line(const std::filesystem::path& folder, Where line) {
  if (line.file > Where::kNodes) return raft::NodeId{line.file - Where::kNodes};
  if (line.file == Where::kHistory)
    return event_at<Operation>(folder, line).value_or(Operation{}).node;
  const auto fault =
      line.file == Where::kFaults ? event_at<FaultEvent>(folder, line) : std::nullopt;
  const auto node_of = [](const auto& detail) {
    if constexpr (requires { raft::NodeId{detail.node}; }) return raft::NodeId{detail.node};
    return raft::NodeId{};
  };
  return fault ? std::visit(node_of, fault->detail) : raft::NodeId{};
}

std::map<Where, raft::Duration> times_of(const std::filesystem::path& folder,
                                         const std::vector<Where>& lines) {
  const raft::Time start = start_of(folder);
  std::map<std::uint32_t, std::set<std::uint32_t>> wanted;
  for (const Where& line : lines)
    wanted[line.file].insert(line.line);
  std::map<Where, raft::Duration> times;
  for (const auto& entry : wanted) {
    const std::uint32_t file = entry.first;
    const std::set<std::uint32_t>& numbers = entry.second;
    const auto note = [&](const auto& event) {
      const std::uint32_t line = event.where.line;
      if (numbers.contains(line)) times[event.where] = event.at - start;
      return line < *numbers.rbegin();
    };
    if (file == Where::kFaults) {
      each_event<FaultEvent>(folder, file, note);
    } else if (file == Where::kHistory) {
      each_event<Operation>(folder, file, note);
    } else if (file == Where::kNetwork) {
      each_event<NetworkEvent>(folder, file, note);
    } else {
      each_event<NodeEvent>(folder, file, note);
    }
  }
  return times;
}

}  // namespace evidence
