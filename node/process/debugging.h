// SPDX-License-Identifier: Apache-2.0
// What the processes of squall do for a debugger that squall starts.
#pragma once

#include <sys/types.h>

namespace node {

// With Yama's ptrace_scope of 1, only a process's ancestors may trace it, and a debugger is its
// sibling. This lets squall's descendants trace the caller, also after an exec. Async-signal-safe.
void allow_debuggers() noexcept;
// Names squall's process for allow_debuggers(), if that is not this one.
void set_orchestrator(pid_t pid);

// A user at a debugger's prompt stops a program for any time, which is then no hang.
void disable_watchdogs();
bool are_watchdogs_disabled();

}  // namespace node
