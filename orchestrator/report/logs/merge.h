// SPDX-License-Identifier: Apache-2.0
// Merges the files of a run into one sequence, ordered by the clock that all processes share. Holds
// one event of each file, however large the files are.
#pragma once

#include <deque>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "orchestrator/evidence/reader.h"
#include "orchestrator/report/logs/event.h"
#include "orchestrator/report/logs/omissions.h"

namespace report {

class Merge {
 public:
  // Reads the orchestrator's file, the logs of `nodes`, and the files that the flags choose.
  struct Files {
    std::vector<raft::NodeId> nodes{};
    bool history = true;
    bool network = true;
    // Outside of these times, only the orchestrator's file is read.
    raft::Time from{};
    raft::Time to = raft::Time::max();
  };
  Merge(const std::filesystem::path& folder, const Files& files);

  // The earliest event that no earlier call has returned; nullopt if there is none until `until`.
  std::optional<LogEvent> next(raft::Time until = raft::Time::max());
  // Looks for lines that were appended to files that were at their end.
  void look_again();

  // Why no file has a line that can be read; empty if one has. Call it before next().
  std::string why_unreadable() const;
  // The line of the event that next() returned last, as it is in its file.
  std::string_view line() const;
  // For each file that could not be read to its end: where and why.
  std::vector<std::string> damage() const;
  // Among the events that next() has returned.
  const Omissions& omissions() const { return omissions_; }

 private:
  template <class Event>
  struct Source {
    Source(const std::filesystem::path& folder, std::uint32_t file, std::uint32_t first)
        : reader(folder, file) {
      reader.skip_to(first);
      event = reader.next();
    }
    evidence::EventReader<Event> reader;
    const Event* event = nullptr;  // the next one; null at the end of the file
  };
  using AnySource = std::variant<Source<evidence::NodeEvent>, Source<evidence::FaultEvent>,
                                 Source<evidence::Operation>, Source<evidence::NetworkEvent>>;

  raft::Time to_;
  Omissions omissions_;
  std::deque<AnySource> sources_;  // readers can't be moved
  AnySource* returned_ = nullptr;  // the source of the event that next() returned last
};

}  // namespace report
