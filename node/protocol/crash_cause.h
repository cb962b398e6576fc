// SPDX-License-Identifier: Apache-2.0
// Finds the reason of a crash in the stderr of a process. Most runtimes print the reason first and
// a stack after it, so the last line says little.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace node {

// So much of the end of stderr holds the stacks of some thousand goroutines.
inline constexpr std::size_t kCrashTailBytes = 1 << 20;

// One line: "panic: index out of range", "KeyError: 'term'". Without a stack at the end of `tail`,
// this is its last line that is not blank.
std::string cause_of_crash(std::string_view tail);

}  // namespace node
