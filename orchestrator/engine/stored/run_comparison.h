// SPDX-License-Identifier: Apache-2.0
// Compares the logs of two runs of one scenario and seed. The second may still be writing them.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/evidence/line_reader.h"
#include "orchestrator/evidence/where.h"

namespace engine {

struct Divergence {
  raft::Time at{};
  std::string place{};     // "history.jsonl:17"
  std::string recorded{};  // the lines; empty if there is none
  std::string replayed{};

  // The place, and a line for each side.
  std::string text() const;
};

class LogComparison {
 public:
  // `names` are paths within both folders.
  LogComparison(const std::filesystem::path& recorded, const std::filesystem::path& replay,
                const std::vector<std::string>& names);

  // The earliest difference among the lines since the last call. The replay must have written all
  // lines from before `now`.
  std::optional<Divergence> compare(raft::Time now = raft::Time::max());

 private:
  struct Log {
    std::string name;
    evidence::LineReader recorded;
    evidence::LineReader replayed;
    std::uint64_t line = 1;
    std::optional<std::string> expected{};  // that line of the recording, once it was read
  };

  static std::optional<Divergence> compare(Log& log, raft::Time now);

  std::vector<Log> logs_;
};

// The logs of the nodes, the network, the clients and the faults.
std::vector<std::string> logs_of_run(unsigned nodes);

struct RunComparison {
  bool have_same_history = true;
  std::string first_difference{};      // its place; empty if there is none
  std::string first_differing_call{};  // a sentence, if both runs have `log_syscalls`
};

// Both runs have ended.
RunComparison compare_runs(const std::filesystem::path& one, const std::filesystem::path& other,
                           unsigned nodes);

}  // namespace engine
