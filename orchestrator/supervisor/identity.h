// SPDX-License-Identifier: Apache-2.0
// The credentials by which the kernel judges an access to a file. A node may drop root, and the
// calls that the supervisor makes for it must then have the node's rights and owner.
#pragma once

#include <cstdint>
#include <vector>

#include <sys/types.h>

namespace cluster::supervision {

struct Identity {
  uid_t user = 0;  // the ids for files, which follow the effective ones
  gid_t group = 0;
  std::vector<gid_t> groups{};     // supplementary, in ascending order
  std::uint64_t capabilities = 0;  // effective

  friend bool operator==(const Identity&, const Identity&) = default;
};

// Gives an identity to this thread alone while it exists, as far as the thread's own rights reach.
// Its end leaves errno as it is. Throws std::system_error.
class ActingAs {
 public:
  explicit ActingAs(const Identity& identity);
  ~ActingAs();
  ActingAs(const ActingAs&) = delete;
  ActingAs& operator=(const ActingAs&) = delete;

 private:
  bool is_changed_ = false;
  bool has_other_groups_ = false;
};

}  // namespace cluster::supervision
