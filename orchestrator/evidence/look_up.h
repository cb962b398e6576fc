// SPDX-License-Identifier: Apache-2.0
// Looks up single lines in the folder of a run: its first one, and those that a verdict names.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <vector>

#include "orchestrator/evidence/reader.h"

namespace evidence {

// Calls `visit` with each event of the file until it returns false.
template <class Event, class Visit>
void each_event(const std::filesystem::path& folder, std::uint32_t file, const Visit& visit) {
  EventReader<Event> reader(folder, file);
  for (const Event* event; (event = reader.next()) != nullptr && visit(*event);) {
  }
}

// The time of the run's first event.
raft::Time start_of(const std::filesystem::path& folder);

// RunStarted::offers() of the run; all evidence if that line cannot be read.
unsigned offers_of(const std::filesystem::path& folder);

// The node that a line is about; NodeId{} if there is none.
raft::NodeId node_of_line(const std::filesystem::path& folder, Where line);

// The times of these lines, measured from the run's first event. A line that can't be read is
// missing. Reads each file once, up to the last of its lines.
std::map<Where, raft::Duration> times_of(const std::filesystem::path& folder,
                                         const std::vector<Where>& lines);

}  // namespace evidence
