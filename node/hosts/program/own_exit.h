// SPDX-License-Identifier: Apache-2.0
// How a server or program ended after squall had asked it to stop. The exit code of its host only
// says whether the host worked. So the host leaves this record in the node's state folder, and the
// orchestrator takes it once the host has ended.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

namespace node {

struct OwnExit {
  int exit_code = -1;  // -1: ended by a signal
  int signal = 0;
  std::string reason{};  // one line from its output

  // No exit code counts: servers end with 0, 1 or 143 after SIGTERM.
  bool is_crash() const;
  friend bool operator==(const OwnExit&, const OwnExit&) = default;
};

// Neither throws. Without room on the disk, there is no record.
void leave_own_exit(const std::filesystem::path& state, const OwnExit& exit);
std::optional<OwnExit> take_own_exit(const std::filesystem::path& state);

}  // namespace node
