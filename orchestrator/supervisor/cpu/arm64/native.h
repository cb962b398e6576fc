// SPDX-License-Identifier: Apache-2.0
// For the files that only arm64 builds.
#pragma once

#include <sys/user.h>

namespace supervisor::cpu {

inline constexpr int kNoSyscall = -1;
// The first of the numbers that Linux leaves to each architecture. arm64 uses none of them.
inline constexpr int kUnusedSyscall = 244;

struct Native {
  user_regs_struct user;
  int syscall;  // that the kernel may restart
};

}  // namespace supervisor::cpu
