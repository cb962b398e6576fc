// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "orchestrator/cluster/interrupts.h"
#include "proxy/edge/descriptor.h"

namespace cluster {

// A new folder for ipc sockets, with mode 0700, removed by the destructor. It is new because
// binding an ipc endpoint deletes any file at its path. Its path is short, because a socket's path
// has at most 107 bytes: the folder is in $XDG_RUNTIME_DIR if that is short enough, else in /tmp.
// After a SIGKILL the folder stays. Its lock is then free, and the next SocketFolder removes it.
class SocketFolder {
 public:
  SocketFolder();  // throws HarnessError if no folder can be made
  ~SocketFolder();
  SocketFolder(const SocketFolder&) = delete;
  SocketFolder& operator=(const SocketFolder&) = delete;

  std::string endpoint(const std::string& name) const { return "ipc://" + (path_ / name).string(); }

 private:
  std::filesystem::path path_;
  proxy::Descriptor lock_;
  std::optional<RemovedAtOnce> removed_at_once_;
};

}  // namespace cluster
