// SPDX-License-Identifier: Apache-2.0
// The credentials with which the kernel checks file access. A node may drop root, and the calls
// that the supervisor makes for it must then have the node's permissions and owner.
#pragma once

#include <cstdint>
#include <vector>

#include <sys/types.h>

namespace supervisor {

struct Identity {
  uid_t user = 0;  // fsuid and fsgid, which follow the effective ids
  gid_t group = 0;
  std::vector<gid_t> groups{};     // supplementary, in ascending order
  std::uint64_t capabilities = 0;  // effective

  friend bool operator==(const Identity&, const Identity&) = default;
};

// Gives an identity to this thread alone while it exists, as far as the thread's own rights reach.
// The destructor preserves errno. Throws std::system_error.
class ActingAs {
 public:
  explicit ActingAs(const Identity& identity);
  ~ActingAs();
  ActingAs(const ActingAs&) = delete;
  ActingAs& operator=(const ActingAs&) = delete;

 private:
  bool is_changed_ = false;
  bool has_other_groups_ = false;
  int death_signal_ = 0;
};

}  // namespace supervisor
