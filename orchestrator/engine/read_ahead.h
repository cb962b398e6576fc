// SPDX-License-Identifier: Apache-2.0
// Lets the judge read a busy run's evidence on a second thread while the run goes on. Every
// question to the judge first waits for that thread, so no answer depends on its speed.
#pragma once

#include <filesystem>
#include <future>

#include "orchestrator/checks/judge.h"
#include "orchestrator/evidence/memory_logs.h"
#include "proxy/edge/blocked_signals.h"
#include "raft/types.h"

namespace commands {

// Each function rethrows an exception of the second thread.
class ReadAhead {
 public:
  ReadAhead(const std::filesystem::path& folder, checks::Depth depth) : judge_(folder, depth) {}
  explicit ReadAhead(evidence::MemoryLogs& logs) : memory_(&logs), judge_(logs) {}

  // Starts checks::Judge::read_before() and returns. Does nothing while the last call still reads.
  void read_before(raft::Time written) {
    if (reading_.valid() && reading_.wait_for(raft::Duration{}) == std::future_status::timeout) {
      return;
    }
    wait();
    const proxy::BlockedSignals blocked;
    // Without a free thread, wait() does the reading.
    reading_ = std::async(std::launch::async | std::launch::deferred,
                          [this, written] { judge_.read_before(written); });
  }

  // The judge, after the second thread has left it.
  checks::Judge& wait() {
    if (reading_.valid()) reading_.get();
    if (memory_ != nullptr) memory_->publish();
    return judge_;
  }

 private:
  evidence::MemoryLogs* memory_ = nullptr;
  checks::Judge judge_;
  std::future<void> reading_;  // last: its destructor waits for the thread that uses `judge_`
};

}  // namespace commands
