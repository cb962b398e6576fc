// SPDX-License-Identifier: Apache-2.0
// Looks up single lines in the folder of a run: its first one, and those that a verdict names.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <vector>

#include "orchestrator/evidence/reader.h"

namespace evidence {

// Calls `visit` with each event of the file, from the line `first` on, until it returns false.
template <class Event, class Visit>
void each_event(const std::filesystem::path& folder, std::uint32_t file, const Visit& visit,
                std::uint32_t first = 1) {
  EventReader<Event> reader(folder, file);
  reader.skip_to(first);
  for (const Event* event; (event = reader.next()) != nullptr && visit(*event);) {
  }
}

// The time of the run's first event.
raft::Time start_of(const std::filesystem::path& folder);

// The time of the last line of faults.jsonl.
raft::Time end_of(const std::filesystem::path& folder);

// The number of lines in the file before the first one of `time` or later. It decodes no event.
std::uint32_t lines_before(const std::filesystem::path& folder, std::uint32_t file,
                           raft::Time time);

// RunStarted::offers() of the run; all evidence if that line cannot be read.
unsigned offers_of(const std::filesystem::path& folder);

// The node that a line is about; NodeId{} if there is none.
raft::NodeId node_of_line(const std::filesystem::path& folder, Where line);

// The times of these lines, measured from the run's first event. A line that can't be read is
// missing. Reads only the parts of a long log that have these lines.
std::map<Where, raft::Duration> times_of(const std::filesystem::path& folder,
                                         const std::vector<Where>& lines);

}  // namespace evidence
