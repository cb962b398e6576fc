// SPDX-License-Identifier: Apache-2.0
// Runs a program as another user when squall is root.
#pragma once

#include <string>

#include "node/hosts/site.h"

namespace node {

bool runs_as_root();
// Throws std::runtime_error if the machine has no such user.
OtherUser find_user(const std::string& name);

// The process keeps root's access to files, so that it finds its program and its folders wherever
// they are. This is not a sandbox: it satisfies a server that checks its UID.
class UserChange {
 public:
  explicit UserChange(OtherUser user);

  // Between fork and exec. Async-signal-safe. Returns false, with errno, if it fails.
  bool enter() const noexcept;

 private:
  OtherUser user_;
  std::string user_map_;
  std::string group_map_;
};

}  // namespace node
