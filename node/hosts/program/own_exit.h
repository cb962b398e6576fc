// SPDX-License-Identifier: Apache-2.0
// How a server or program ended, in a crash or after squall had asked it to stop. The exit code of
// its host only says which of the two it was. So the host leaves this record in the node's state
// folder, and the orchestrator takes it once the host has ended.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "node/output/crash_identity.h"
#include "node/server/exit_codes.h"

namespace node {

struct OwnExit {
  int exit_code = -1;  // -1: ended by a signal
  int signal = 0;
  std::string reason{};       // one line from its output
  std::string identity{};     // see crash_identity.h
  bool has_panicked = false;  // its output ends with a panic of Go or Rust
  bool in_livelock = false;   // its host has ended it. The other fields are then unset

  // After a request to stop. No exit code counts: servers end with 0, 1 or 143 after SIGTERM.
  bool is_crash() const;
  friend bool operator==(const OwnExit&, const OwnExit&) = default;
};

// The reason of a crash during a start.
std::string before_ready(const std::string& reason);

// Neither throws. Without room on the disk, there is no record.
void leave_own_exit(const std::filesystem::path& state, const OwnExit& exit);
std::optional<OwnExit> take_own_exit(const std::filesystem::path& state);

// For a caller that has the host in its own process, and needs no record in a file.
struct ProgramCrashed : KindCrashed {
  ProgramCrashed(const std::string& text, OwnExit how) : KindCrashed(text), exit(std::move(how)) {}
  OwnExit exit;
};

}  // namespace node
