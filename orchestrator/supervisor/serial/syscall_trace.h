// SPDX-License-Identifier: Apache-2.0
// The trace of a node's trapped syscalls, one line for each:
//   MICROSECONDS THREAD CALL(ARGUMENTS) = RESULT
#pragma once

#include <filesystem>
#include <string>

#include "orchestrator/supervisor/serial/tasks.h"

namespace supervisor {

class SyscallTrace {
 public:
  // Throws std::system_error.
  explicit SyscallTrace(const std::filesystem::path& file) : file_(file) {}
  ~SyscallTrace();
  SyscallTrace(const SyscallTrace&) = delete;
  SyscallTrace& operator=(const SyscallTrace&) = delete;

  // Call it when the thread is about to get `answer`. The result of a call that is passed shows
  // only under ptrace, so this may make the call. It returns the answer to give then.
  Answer add(Tasks& tasks, Thread& thread, const Answer& answer, std::chrono::microseconds time);

 private:
  void flush();

  proxy::AppendFile file_;
  std::string unwritten_;
};

}  // namespace supervisor
