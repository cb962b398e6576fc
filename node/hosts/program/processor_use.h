// SPDX-License-Identifier: Apache-2.0
// Measures how the processes below one use the processors. Unlike real time, this does not depend
// on the load of the machine.
#pragma once

#include <chrono>

#include <sys/types.h>

namespace node {

struct ProcessorUse {
  std::chrono::milliseconds time{};
  bool is_runnable = false;  // a thread runs, or waits for a processor
};

// Of the descendants of `root`, with those that have ended and were reaped.
ProcessorUse processor_use_below(pid_t root);

}  // namespace node
