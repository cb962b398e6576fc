// SPDX-License-Identifier: Apache-2.0
// Finds the reason of a crash in the stderr of a process. Most runtimes print the reason first and
// a stack after it, so the last line says little.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace node {

// Enough of the end of stderr for the stacks of a few thousand goroutines.
inline constexpr std::size_t kCrashTailBytes = 1 << 20;

// The expectation that a crash of a kind's own clerks does not meet.
inline constexpr std::string_view kClerksWork = "the clerks work as the service promises";

struct Crash {
  // One line: "panic: index out of range", "KeyError: 'term'". Without a stack at the end of the
  // output, this is its failed assertion, its last error or its last line. Empty if it has only
  // routine lines.
  std::string cause;
  // The innermost line of the program's own source: "/home/a/raft.go:12". Empty if the stack has
  // none, or if the runtime names the place in the cause.
  std::string place{};
};

Crash read_crash(std::string_view tail);

// The place in the goroutine that crashed or ran, wherever its stack is in `tail`. For a data race,
// the places of both accesses. Empty if there is none.
std::string place_of_go_crash(std::string_view tail);

}  // namespace node
