// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/identity.h"

#include <array>

#include <linux/capability.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "orchestrator/supervisor/caller.h"

namespace supervisor {
namespace {

struct Own {
  Identity identity = Caller(::gettid()).identity();
  int is_dumpable = ::prctl(PR_GET_DUMPABLE);
};

const Own& own() {
  static const Own kOwn;
  return kOwn;
}

long set_effective(std::uint64_t capabilities) {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> halves{};
  if (::syscall(SYS_capget, &header, halves.data()) != 0) return -1;
  halves[0].effective = halves[0].permitted & static_cast<std::uint32_t>(capabilities);
  halves[1].effective = halves[1].permitted & static_cast<std::uint32_t>(capabilities >> 32);
  return ::syscall(SYS_capset, &header, halves.data());
}

// libc's wrapper would change all threads.
long set_groups(const std::vector<gid_t>& groups) {
  return ::syscall(SYS_setgroups, groups.size(), groups.data());
}

}  // namespace

ActingAs::ActingAs(const Identity& identity) {
  if (own().identity.capabilities == 0 || identity == own().identity) return;
  ::prctl(PR_GET_PDEATHSIG, &death_signal_);
  has_other_groups_ = identity.groups != own().identity.groups;
  if (has_other_groups_) checked(set_groups(identity.groups), "take the groups of a node");
  is_changed_ = true;
  ::setfsgid(identity.group);
  ::setfsuid(identity.user);
  checked(set_effective(identity.capabilities), "take the capabilities of a node");
}

// NOLINTNEXTLINE(bugprone-exception-escape): own() throws only at its first call
ActingAs::~ActingAs() {
  if (!is_changed_) return;
  const int error = errno;
  const Identity& identity = own().identity;
  set_effective(identity.capabilities);
  ::setfsuid(identity.user);
  ::setfsgid(identity.group);
  if (has_other_groups_) set_groups(identity.groups);
  // The kernel resets these two when an id changes.
  ::prctl(PR_SET_DUMPABLE, own().is_dumpable);
  ::prctl(PR_SET_PDEATHSIG, death_signal_);
  errno = error;
}

}  // namespace supervisor
