// SPDX-License-Identifier: Apache-2.0
// Classifies every syscall, by its name on x86-64. arm64 has a subset. The seccomp filter, the
// supervisors' dispatch and docs/reference/syscalls.md all come from this table.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include <linux/seccomp.h>

namespace supervisor {

// What a handler distinguishes. The order has no meaning.
enum class Syscall : std::uint8_t {
  foreign,  // of another architecture, whose numbers and arguments differ
  other,    // its handler needs no name for it

  write,
  pwrite,
  writev,
  pwritev,
  pwritev2,
  read,   // and pread
  readv,  // and preadv, preadv2
  sendto,
  sendmsg,
  sendmmsg,
  recvfrom,
  recvmsg,
  recvmmsg,
  sendfile,
  splice,
  tee,
  vmsplice,

  ftruncate,
  fallocate,
  fsync,  // and fdatasync
  sync,
  syncfs,
  copy_file_range,
  ioctl,
  mmap,
  mprotect,
  msync,
  io_submit,
  io_getevents,
  io_uring_setup,
  openat2,
  sigaction,
  ptrace,
  open,
  openat,
  creat,
  truncate,
  mkdir,
  mkdirat,
  mknod,
  mknodat,
  link,
  linkat,
  symlink,
  symlinkat,
  rename,
  renameat,
  renameat2,
  unlink,
  unlinkat,
  rmdir,

  stat,
  lstat,
  fstat,
  fstatat,
  statx,
  utime,
  utimes,
  futimesat,
  utimensat,

  program_start,
  from_vdso,  // a number that Linux leaves unused; squall's vDSO code traps with it
  clock_gettime,
  gettimeofday,
  time,
  adjtimex,
  clock_adjtime,
  nanosleep,
  clock_nanosleep,
  futex,
  epoll_wait,
  epoll_pwait,
  poll,
  ppoll,
  select,
  pselect,
  sigtimedwait,
  sigsuspend,
  pause,
  yield,

  timerfd_settime,
  timerfd_gettime,
  timer_settime,
  timer_gettime,
  timer_getoverrun,
  timer_delete,
  setitimer,
  getitimer,
  alarm,

  clone,
  fork,
  vfork,
  execve,
  exit,
  exit_group,
  kill,  // and sigqueue
  tgkill,
  tkill,
  pidfd_send_signal,
  signalfd,
  signalfd4,

  wait4,
  waitid,
  flock,
  fcntl,
  semop,
  semtimedop,
  msgsnd,
  msgrcv,
  mq_timed,

  accept,
  connect,
  bind,
  listen,
  setsockopt,
  getsockopt,

  close,
  close_range,
  dup2,  // and dup3
  set_flags,
  signal_on_io,
  epoll_ctl,

  getrandom,
  getrusage,
  times,
  sysinfo,
  statfs,
  fstatfs,
  getaffinity,
  getcpu,
  getdents,
  uname,
};

// What happens to a call under the scheduler.
enum class Policy : std::uint8_t {
  passed,       // the kernel performs it, and it never waits for another thread or for time
  virtualized,  // the supervisor observes it, or gives its result
  may_block,    // the supervisor holds it until it can complete
  refused,      // it fails with an errno
};

// The part of the supervisor that serves a call.
enum class Handler : std::uint8_t {
  none,       // the filter decides alone
  disk,       // it changes or syncs files
  transfers,  // it moves data through a descriptor of any type
  file_times,
  packet_times,
  code,  // new code has been mapped
  clock,
  timers,
  processes,
  retried,  // it waits for something that no descriptor shows
  sockets,
  descriptors,
  machine,  // it shows the state of the machine, or random bytes
  unseen,   // its result differs between machines, and it is no scheduling point
};

// The filters that a rule belongs to, as a set of bits.
using Modes = std::uint8_t;
inline constexpr Modes kScheduled = 1;
inline constexpr Modes kDiskFaults = 2;  // this and the next two are for real time
inline constexpr Modes kReadFaults = 4;
inline constexpr Modes kClockFaults = 8;

// Where a processor lacks one of these, cpu::syscall_number() has another in its place.
inline constexpr const char* kProgramStartSyscall = "arch_prctl";
inline constexpr const char* kVdsoSyscall = "tuxcall";

// As the sixth argument, this lets squall's own calls bypass the filter where a rule allows it.
inline constexpr std::uint64_t kFilterBypass = 0x5371'7561'6c6c'2121;

struct ArgumentTest {
  enum class Kind : std::uint8_t { always, masked_equal, not_equal, at_least };

  bool holds(const seccomp_data& call) const;

  Kind kind = Kind::always;
  unsigned argument = 0;
  std::uint64_t value = 0;
  std::uint32_t mask = 0;
};

// The first rule of the filter's mode whose test holds applies to a call. If a listed syscall has
// none, it is passed. An unlisted one is refused with ENOSYS under the scheduler.
struct SyscallRule {
  const char* name = "";
  std::uint8_t arguments = 0;  // how many it has, if it is trapped
  Policy policy = Policy::passed;
  Handler handler = Handler::none;
  Syscall call = Syscall::other;
  Modes modes = kScheduled;
  ArgumentTest test{};
  int error = 0;  // the result, if the policy is not `passed` and there is no handler
};

std::span<const SyscallRule> syscall_rules();
// For a call of another architecture.
inline constexpr SyscallRule kForeignCall{"foreign", 0, Policy::refused, Handler::disk,
                                          Syscall::foreign};

// The tables of docs/reference/syscalls.md.
std::string syscall_reference();

}  // namespace supervisor
