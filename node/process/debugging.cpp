// SPDX-License-Identifier: Apache-2.0
#include "node/process/debugging.h"

#include <atomic>

#include <sys/prctl.h>
#include <unistd.h>

namespace node {
namespace {

pid_t orchestrator_pid = ::getpid();
std::atomic<bool> has_no_watchdogs = false;

}  // namespace

// Without Yama the call fails, and is not needed.
void allow_debuggers() noexcept {
  ::prctl(PR_SET_PTRACER, orchestrator_pid, 0, 0, 0);
}

void set_orchestrator(pid_t pid) {
  orchestrator_pid = pid;
}

void disable_watchdogs() {
  has_no_watchdogs = true;
}

bool are_watchdogs_disabled() {
  return has_no_watchdogs;
}

}  // namespace node
