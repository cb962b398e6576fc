// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/other_user.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <stdexcept>

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/capability.h>
#include <linux/securebits.h>
#include <pwd.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace node {
namespace {

bool write_to_proc(const char* path, std::string_view text) {
  const int file = ::open(path, O_WRONLY | O_CLOEXEC);
  return file >= 0 && ::write(file, text.data(), text.size()) >= 0 && ::close(file) == 0;
}

// An exec leaves a process that is not root with its ambient capabilities alone.
bool keep_access_to_files() {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> halves{};
  if (::syscall(SYS_capget, &header, halves.data()) != 0) return false;
  halves[0].inheritable |= 1U << CAP_DAC_OVERRIDE;
  return ::syscall(SYS_capset, &header, halves.data()) == 0 &&
         ::prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_DAC_OVERRIDE, 0, 0) == 0;
}

// The first three spare the node a user namespace, in which the other user has no id. The rest let
// squall become that user, give it its folders, and still signal and trace it.
bool can_manage_other_users() {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> halves{};
  if (::syscall(SYS_capget, &header, halves.data()) != 0) return false;
  return std::ranges::all_of(
      std::array{CAP_SYS_ADMIN, CAP_NET_ADMIN, CAP_NET_RAW, CAP_SETUID, CAP_SETGID, CAP_SETPCAP,
                 CAP_CHOWN, CAP_FOWNER, CAP_DAC_OVERRIDE, CAP_KILL, CAP_SYS_PTRACE},
      [&halves](int capability) { return (halves[0].effective >> capability & 1U) != 0; });
}

}  // namespace

bool runs_as_root() {
  return ::geteuid() == 0;
}

OtherUser find_user(const std::string& name) {
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 1 << 14> texts{};
  ::getpwnam_r(name.c_str(), &entry, texts.data(), texts.size(), &found);
  if (found != nullptr) return {entry.pw_uid, entry.pw_gid, !can_manage_other_users()};
  throw std::runtime_error(fmt::format(
      "the kind has 'user: {}', but this machine has no such user; try 'nobody'", name));
}

UserChange::UserChange(OtherUser user)
    : user_(user),
      user_map_(fmt::format("{} {} 1", user.uid, ::geteuid())),
      group_map_(fmt::format("{} {} 1", user.gid, ::getegid())) {}

// libc's set*id() wrappers would signal the parent's threads.
bool UserChange::enter() const noexcept {
  // Without this bit the change of the user drops all capabilities, and access() ignores them.
  const bool has_changed = !user_.is_mapped &&
                           ::prctl(PR_SET_SECUREBITS, SECBIT_NO_SETUID_FIXUP) == 0 &&
                           ::syscall(SYS_setgroups, 0, nullptr) == 0 &&
                           ::syscall(SYS_setresgid, user_.gid, user_.gid, user_.gid) == 0 &&
                           ::syscall(SYS_setresuid, user_.uid, user_.uid, user_.uid) == 0;
  if (has_changed) return keep_access_to_files();
  // The root of a user namespace may have no other user. A further namespace gives it another id.
  return ::unshare(CLONE_NEWUSER) == 0 && write_to_proc("/proc/self/setgroups", "deny") &&
         write_to_proc("/proc/self/uid_map", user_map_) &&
         write_to_proc("/proc/self/gid_map", group_map_);
}

}  // namespace node
