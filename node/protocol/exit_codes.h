// SPDX-License-Identifier: Apache-2.0
// The exit codes of squall-node, and who is to blame for the end of a process.
#pragma once

#include <csignal>

namespace node {

inline constexpr int kStopped = 0;
inline constexpr int kKindCrashed = 1;  // the library or program of another kind did
inline constexpr int kCannotRun = 3;    // the environment failed: disk, socket address or folder
inline constexpr int kBadArguments = 4;
inline constexpr int kDamagedState = 5;  // the files on disk are corrupt, beyond a torn last write

// As a shell reports a program that is missing, or that cannot be executed.
constexpr bool means_not_loaded(int exit_code) {
  return exit_code == 126 || exit_code == 127;
}

// Whether a process that nobody asked to end was ended by its environment, and not by a fault of
// its own. Only these signals come from a fault in the program; any other was sent by somebody
// else: the kernel without memory, a limit, a person. An exit code of 0 means that the program was
// asked to stop, or that it is no node. `signal` is 0 if there was none.
constexpr bool ended_by_environment(int exit_code, int signal) {
  switch (signal) {
    case 0:
      return exit_code == kStopped || exit_code == kCannotRun || exit_code == kBadArguments ||
             means_not_loaded(exit_code);
    case SIGILL:
    case SIGTRAP:
    case SIGABRT:
    case SIGBUS:
    case SIGFPE:
    case SIGSEGV:
    case SIGPIPE:
    case SIGSYS:
      return false;
    default:
      return true;
  }
}

}  // namespace node
