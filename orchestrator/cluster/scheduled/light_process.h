// SPDX-License-Identifier: Apache-2.0
// Starts a process that shares squall's memory until its exec, as vfork() does, but without
// suspending squall: that exec waits for the supervisor. A fork would copy all page tables, and
// make squall fault on each page that it writes afterwards. That was a sixth of a short run.
#pragma once

#include <csignal>
#include <functional>
#include <memory>

#include <sys/types.h>

namespace cluster {

// Must outlive the process, or its exec. The process also shares errno, so its parent must wait for
// it under BlockedSignals until it is past its last call that may fail.
class LightProcess {
 public:
  enum class Memory : bool { copied, shared };

  // `body` must not return, and must not allocate.
  LightProcess(Memory memory, std::function<void()> body);
  // `flags` are those of clone(). Returns -1 with errno set if that fails.
  pid_t start(int flags) noexcept;

 private:
  Memory memory_;
  std::function<void()> body_;
  std::unique_ptr<char[]> stack_;
};

class BlockedSignals {
 public:
  BlockedSignals();
  ~BlockedSignals();
  BlockedSignals(const BlockedSignals&) = delete;

 private:
  sigset_t before_{};
};

}  // namespace cluster
