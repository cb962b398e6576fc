// SPDX-License-Identifier: Apache-2.0
// The seccomp filter: which syscalls of a supervised process are trapped, and how its listener
// reaches the supervisor.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <linux/filter.h>
#include <linux/seccomp.h>

#include "proxy/edge/descriptor.h"

namespace cluster::supervision {

enum class Syscall : std::uint8_t {
  foreign,  // of another architecture, whose numbers and arguments differ
  write,
  pwrite,
  writev,
  pwritev,
  pwritev2,
  read,  // in all its forms
  ftruncate,
  fallocate,
  fsync,  // or fdatasync
  sync,
  syncfs,
  copy_file_range,
  sendfile,
  splice,
  ioctl,  // only the requests of is_file_request()
  mmap,
  mprotect,
  msync,
  io_submit,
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

  // The clock serves these.
  arch_prctl,
  from_vdso,  // an unimplemented syscall, which squall's code in the vDSO makes
  clock_gettime,
  gettimeofday,
  time,
  nanosleep,  // nanosleep
  clock_nanosleep,
  futex,
  epoll_wait,
  epoll_pwait,
  poll,
  ppoll,
  select,
  pselect,
  sigtimedwait,
  timerfd_create,
  timerfd_settime,
  timerfd_gettime,
  timer_settime,
  timer_gettime,
  timer_delete,
  setitimer,
  alarm,
  kill,  // and sigqueue
  tgkill,
  tkill,
  signalfd,
  signalfd4,

  // Only the scheduler needs these.
  first_of_thread,  // a new thread makes one of these calls before it does anything else
  rseq,
  clone,
  fork,
  vfork,
  execve,
  exit,
  exit_group,
  wait4,
  waitid,
  pidfd_send_signal,
  sigsuspend,
  pause,
  yield,
  recvfrom,
  recvmsg,
  recvmmsg,
  accept,
  sendto,
  sendmsg,
  connect,
  bind,
  flock,
  io_getevents,
  getrandom,
  getrusage,
  times,
  sysinfo,
  statfs,
  fstatfs,
  getaffinity,
  getcpu,
};

constexpr bool is_of_disk(Syscall call) {
  return call < Syscall::arch_prctl;
}

// The groups of system calls that a filter traps.
struct Traps {
  bool disk = true;
  bool reads = false;  // for the disk
  bool clock = false;
  bool scheduler = false;  // it includes all others
};

// As the sixth argument, this lets squall's own clock_gettime and sendmsg bypass the filter.
inline constexpr std::uint64_t kFilterBypass = 0x5371'7561'6c6c'2121;

// "futex"
std::string syscall_name(int number);

// Whether the filter traps an ioctl with this request.
bool is_file_request(std::uint32_t request);

// The functions throw std::system_error.
class Filter {
 public:
  explicit Filter(Traps traps);

  // In a new child: installs the filter and sends its listener. Async-signal-safe. Returns false,
  // with errno, if that fails.
  bool enter() const noexcept;
  // Readable when a child has sent its listener.
  int descriptor() const { return receiver_.get(); }
  std::optional<proxy::Descriptor> take_listener();
  // Drops the listeners that are on their way, so that no child waits for an answer for ever.
  void stop_receiving();

  Syscall syscall_of(const seccomp_data& data) const;

 private:
  std::vector<sock_filter> program_;
  std::vector<Syscall> by_number_;
  std::uint32_t architecture_;
  proxy::Descriptor sender_;
  proxy::Descriptor receiver_;
};

}  // namespace cluster::supervision
