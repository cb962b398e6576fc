// SPDX-License-Identifier: Apache-2.0
// Compares the logs of a replay with those of the recorded run, while the replay writes them.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/evidence/line_reader.h"
#include "orchestrator/evidence/where.h"

namespace debug {

struct Divergence {
  raft::Time at{};
  evidence::Where where{};
  std::string recorded{};  // the lines; empty if there is none
  std::string replayed{};

  // "history.jsonl:17", and a line for each side.
  std::string text() const;
};

class LogComparison {
 public:
  LogComparison(const std::filesystem::path& recorded, const std::filesystem::path& replay,
                unsigned nodes);

  // The earliest difference among the lines since the last call. The replay must have written all
  // lines from before `now`.
  std::optional<Divergence> compare(raft::Time now);

 private:
  struct Log {
    evidence::Where next;
    evidence::LineReader recorded;
    evidence::LineReader replayed;
    std::optional<std::string> expected{};  // the recorded line at `next`, once it was read
  };
  static std::optional<Divergence> compare(Log& log, raft::Time now);

  std::vector<Log> logs_;
};

}  // namespace debug
