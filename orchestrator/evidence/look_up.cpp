// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/look_up.h"

#include <optional>
#include <set>

#include "proxy/wire/numbers.h"

namespace evidence {
namespace {

template <class Event>
std::optional<Event> event_at(const std::filesystem::path& folder, Where line) {
  std::optional<Event> found;
  each_event<Event>(
      folder, line.file,
      [&](const Event& event) {
        if (event.where.line == line.line) found = event;
        return false;
      },
      line.line);
  return found;
}

// Zero if the line has none. Inside a JSON string, the quotes of the key would be escaped.
raft::Time time_in(std::string_view line) {
  constexpr std::string_view kKey = "\"mono_us\":";
  const std::size_t at = line.find(kKey);
  if (at == line.npos) return {};
  return raft::Time(
      squall::leading_number<raft::Time::rep>(line.substr(at + kKey.size())).value_or(0));
}

}  // namespace

raft::Time start_of(const std::filesystem::path& folder) {
  EventReader<FaultEvent> reader(folder, Where::kFaults);
  const FaultEvent* first = reader.next();
  return first ? first->at : raft::Time{};
}

raft::Time end_of(const std::filesystem::path& folder) {
  LineReader lines(folder / file_name(Where::kFaults));
  lines.skip_parts([](std::uint64_t, std::string_view) { return true; });
  raft::Time end{};
  while (const auto line = lines.next())
    end = std::max(end, time_in(*line));
  return end;
}

std::uint32_t lines_before(const std::filesystem::path& folder, std::uint32_t file,
                           raft::Time time) {
  LineReader lines(folder / file_name(file));
  std::uint32_t count = lines.skip_parts(
      [time](std::uint64_t, std::string_view first) { return time_in(first) < time; });
  for (auto line = lines.next(); line && time_in(*line) < time; line = lines.next())
    ++count;
  return count;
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
  constexpr std::uint32_t kNearLines = 50'000;  // to decode them costs no more than to seek again
  std::map<Where, raft::Duration> times;
  for (std::set<Where> wanted(lines.begin(), lines.end()); !wanted.empty();) {
    const Where first = *wanted.begin();
    const auto note = [&](const auto& event) {
      if (wanted.erase(event.where) > 0) times[event.where] = event.at - start;
      return !wanted.empty() && wanted.begin()->file == first.file &&
             wanted.begin()->line - event.where.line < kNearLines;
    };
    if (first.file == Where::kFaults) {
      each_event<FaultEvent>(folder, first.file, note, first.line);
    } else if (first.file == Where::kHistory) {
      each_event<Operation>(folder, first.file, note, first.line);
    } else if (first.file == Where::kNetwork) {
      each_event<NetworkEvent>(folder, first.file, note, first.line);
    } else {
      each_event<NodeEvent>(folder, first.file, note, first.line);
    }
    wanted.erase(first);
  }
  return times;
}

}  // namespace evidence
