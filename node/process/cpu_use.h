// SPDX-License-Identifier: Apache-2.0
// Measures the CPU time of a process tree. Unlike real time, it does not depend on the machine's
// load.
#pragma once

#include <chrono>

#include <sys/types.h>

namespace node {

struct CpuUse {
  std::chrono::milliseconds time{};
  bool is_runnable = false;  // a thread runs, or waits for a CPU
};

// Of the descendants of `root`, with those that have ended and were reaped.
CpuUse cpu_use_below(pid_t root);

}  // namespace node
