// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/journal.h"

#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/evidence/memory_logs.h"
#include "orchestrator/evidence/run_lines.h"

namespace evidence {
namespace {

constexpr std::size_t kHistoryBatch = std::size_t{1} << 16;  // bytes
constexpr raft::Duration kHistoryInterval{100'000};

}  // namespace

Journal::Journal(const RunFolder& folder, raft::Duration wall_offset, MemoryLogs* memory)
    : wall_offset_(wall_offset), folder_(folder), memory_(memory) {
  if (memory_ != nullptr) return;
  or_harness_error([&] {
    faults_ = proxy::LogFile(folder.faults_log().string());
    history_ = proxy::LogFile(folder.history_log().string());
  });
}

void Journal::record(const std::vector<FaultEvent::Detail>& events, raft::Time now) {
  if (events.empty()) return;
  lines_.clear();
  for (const FaultEvent::Detail& event : events)
    append_line(lines_, event, now, wall_offset_);
  if (memory_ != nullptr) return memory_->add_fault_lines(lines_);
  or_harness_error([&] { faults_.append(lines_); });
}

void Journal::record(const std::vector<Operation>& events, raft::Time now) {
  for (const Operation& event : events) {
    if (memory_ != nullptr) {
      memory_->add(event);
    } else {
      append_line(history_lines_, event, wall_offset_);
    }
  }
  if (history_lines_.size() >= kHistoryBatch || now >= flushed_at_ + kHistoryInterval) {
    flushed_at_ = now;
    flush();
  }
}

void Journal::flush() {
  if (history_lines_.empty()) return;
  or_harness_error([&] { history_.append(history_lines_); });
  history_lines_.clear();
}

void Journal::close(unsigned nodes, raft::Time now) {
  flush();
  LogsClosed closed;
  const auto add = [&](std::uint32_t file) {
    const std::string name = file_name(file);
    closed.lines[name] =
        or_harness_error([&] { return proxy::count_lines((folder_.root / name).string()); });
  };
  if (memory_ == nullptr) {
    add(Where::kHistory);
    add(Where::kNetwork);
    for (raft::NodeId node{1}; node.value <= nodes; ++node)
      add(file_of(node));
  } else {
    closed.lines[file_name(Where::kHistory)] = memory_->history.lines();
    closed.lines[file_name(Where::kNetwork)] = memory_->network.events.lines();
    for (raft::NodeId node{1}; node.value <= nodes; ++node)
      closed.lines[file_name(file_of(node))] = memory_->of(node).events.lines();
  }
  record(std::vector<FaultEvent::Detail>{closed}, now);
}

}  // namespace evidence
