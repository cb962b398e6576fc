// SPDX-License-Identifier: Apache-2.0
// Writes the orchestrator's part of the evidence: faults.jsonl and history.jsonl.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "orchestrator/evidence/run_events.h"
#include "orchestrator/evidence/run_folder.h"
#include "proxy/edge/log_file.h"

namespace evidence {

class MemoryLogs;

class Journal {
 public:
  // `wall_offset` is the wall clock, as time since 1970, minus the clock of the events. All
  // functions throw HarnessError.
  // With `memory`, the events go there and no file is made.
  Journal(const RunFolder& folder, raft::Duration wall_offset, MemoryLogs* memory = nullptr);

  // Writes to faults.jsonl, in one write, before it returns.
  void record(const std::vector<FaultEvent::Detail>& events, raft::Time now);
  // Writes to history.jsonl in batches, each at most 100 ms after its first event if events keep
  // coming. flush() writes the rest.
  void record(const std::vector<Operation>& events, raft::Time now);
  void flush();
  // Writes the last line of faults.jsonl. Call it when all processes with a log have ended.
  void close(unsigned nodes, raft::Time now);

  raft::Duration wall_offset() const { return wall_offset_; }

 private:
  raft::Duration wall_offset_;
  RunFolder folder_;
  MemoryLogs* memory_;
  proxy::LogFile faults_;
  proxy::LogFile history_;
  std::string lines_;
  std::string history_lines_;
  raft::Time flushed_at_{};
};

}  // namespace evidence
