// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/scheduled/light_process.h"

#include <utility>

#include <sched.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace cluster {
namespace {

constexpr std::size_t kLightStackBytes = 256 << 10;

// The sanitizers must know each stack.
#ifdef SQUALL_SANITIZED
constexpr bool kMayShareMemory = false;
#else
constexpr bool kMayShareMemory = true;
#endif

}  // namespace

LightProcess::LightProcess(Memory memory, std::function<void()> body)
    : memory_(kMayShareMemory ? memory : Memory::copied),
      body_(std::move(body)),
      stack_(std::make_unique_for_overwrite<char[]>(kLightStackBytes)) {}

pid_t LightProcess::start(int flags) noexcept {
  if (memory_ == Memory::copied) {
    const auto child = static_cast<pid_t>(::syscall(SYS_clone, flags | SIGCHLD, 0, 0, 0, 0));
    if (child == 0) body_();
    return child;
  }
  const auto run = [](void* self) {
    static_cast<LightProcess*>(self)->body_();
    return 1;
  };
  return ::clone(run, stack_.get() + kLightStackBytes, flags | CLONE_VM | SIGCHLD, this);
}

BlockedSignals::BlockedSignals() {
  sigset_t all;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before_);
}

BlockedSignals::~BlockedSignals() {
  ::pthread_sigmask(SIG_SETMASK, &before_, nullptr);
}

}  // namespace cluster
