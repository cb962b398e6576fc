// SPDX-License-Identifier: Apache-2.0
// Lets the judge read a busy run's evidence on a second thread while the run goes on. Every
// question to the judge first waits for that thread, so no answer depends on its speed.
#pragma once

#include <condition_variable>
#include <exception>
#include <filesystem>
#include <mutex>
#include <optional>
#include <thread>

#include "orchestrator/checks/judge.h"
#include "orchestrator/evidence/memory_logs.h"
#include "raft/types.h"

namespace engine {

// Each function rethrows an exception of the second thread.
class ReadAhead {
 public:
  ReadAhead(const std::filesystem::path& folder, checks::Depth depth) : judge_(folder, depth) {}
  explicit ReadAhead(evidence::MemoryLogs& logs) : memory_(&logs), judge_(logs) {}

  ~ReadAhead();
  ReadAhead(const ReadAhead&) = delete;
  ReadAhead& operator=(const ReadAhead&) = delete;

  // Starts checks::Judge::read_before() and returns. Does nothing while the last call still reads.
  void read_before(raft::Time written);

  // The judge, after the second thread has left it.
  checks::Judge& wait();

 private:
  void serve();

  evidence::MemoryLogs* memory_ = nullptr;
  checks::Judge judge_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<raft::Time> task_;  // set while the second thread has the judge
  std::exception_ptr error_;
  bool is_ending_ = false;
  std::thread thread_;  // one for the whole run: ending a thread costs more than most reads
};

}  // namespace engine
