// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/filter.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <span>
#include <system_error>

#include <fcntl.h>
#include <linux/fs.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace cluster::supervision {
namespace {

// The call is trapped if `argument & mask` is `value`.
struct Trap {
  const char* name = nullptr;
  Syscall call = Syscall::foreign;
  unsigned argument = 0;
  std::uint32_t mask = 0;
  std::uint32_t value = 0;
};

constexpr Trap kTraps[] = {
    {"write", Syscall::write},
    {"pwrite64", Syscall::pwrite},
    {"writev", Syscall::writev},
    {"pwritev", Syscall::pwritev},
    {"pwritev2", Syscall::pwritev2},
    {"read", Syscall::read},
    {"pread64", Syscall::read},
    {"readv", Syscall::read},
    {"preadv", Syscall::read},
    {"preadv2", Syscall::read},
    {"ftruncate", Syscall::ftruncate},
    {"fallocate", Syscall::fallocate},
    {"fsync", Syscall::fsync},
    {"fdatasync", Syscall::fsync},
    {"sync", Syscall::sync},
    {"syncfs", Syscall::syncfs},
    {"copy_file_range", Syscall::copy_file_range},
    {"sendfile", Syscall::sendfile},
    {"splice", Syscall::splice},
    {"ioctl", Syscall::ioctl, 1, ~0U, FICLONE},
    {"ioctl", Syscall::ioctl, 1, ~0U, FICLONERANGE},
    {"ioctl", Syscall::ioctl, 1, ~0U, FS_IOC_SETFLAGS},
    {"mmap", Syscall::mmap, 3, MAP_SHARED | MAP_ANONYMOUS, MAP_SHARED},
    {"mprotect", Syscall::mprotect, 2, PROT_WRITE, PROT_WRITE},
    {"pkey_mprotect", Syscall::mprotect, 2, PROT_WRITE, PROT_WRITE},
    {"msync", Syscall::msync, 2, MS_SYNC, MS_SYNC},
    {"io_submit", Syscall::io_submit},
    {"io_uring_setup", Syscall::io_uring_setup},
    {"openat2", Syscall::openat2},
    {"rt_sigaction", Syscall::sigaction},
    {"ptrace", Syscall::ptrace, 0, ~0U, PTRACE_TRACEME},
    {"ptrace", Syscall::ptrace, 0, ~0U, PTRACE_ATTACH},
    {"ptrace", Syscall::ptrace, 0, ~0U, PTRACE_SEIZE},
    {"open", Syscall::open, 1, O_CREAT, O_CREAT},
    {"open", Syscall::open, 1, O_TRUNC, O_TRUNC},
    {"openat", Syscall::openat, 2, O_CREAT, O_CREAT},
    {"openat", Syscall::openat, 2, O_TRUNC, O_TRUNC},
    {"creat", Syscall::creat},
    {"truncate", Syscall::truncate},
    {"mkdir", Syscall::mkdir},
    {"mkdirat", Syscall::mkdirat},
    {"link", Syscall::link},
    {"linkat", Syscall::linkat},
    {"symlink", Syscall::symlink},
    {"symlinkat", Syscall::symlinkat},
    {"rename", Syscall::rename},
    {"renameat", Syscall::renameat},
    {"renameat2", Syscall::renameat2},
    {"unlink", Syscall::unlink},
    {"unlinkat", Syscall::unlinkat},
    {"rmdir", Syscall::rmdir},
};

constexpr Trap kTrapsOfClock[] = {
    {"arch_prctl", Syscall::arch_prctl},
    {"tuxcall", Syscall::from_vdso},
    {"clock_gettime", Syscall::clock_gettime},
    {"gettimeofday", Syscall::gettimeofday},
    {"time", Syscall::time},
    {"nanosleep", Syscall::nanosleep},
    {"clock_nanosleep", Syscall::clock_nanosleep},
    {"futex", Syscall::futex},
    {"epoll_wait", Syscall::epoll_wait},
    {"epoll_pwait", Syscall::epoll_pwait},
    {"poll", Syscall::poll},
    {"ppoll", Syscall::ppoll},
    {"select", Syscall::select},
    {"pselect6", Syscall::pselect},
    {"rt_sigtimedwait", Syscall::sigtimedwait},
    {"timerfd_create", Syscall::timerfd_create},
    {"timerfd_settime", Syscall::timerfd_settime},
    {"timerfd_gettime", Syscall::timerfd_gettime},
    {"timer_settime", Syscall::timer_settime},
    {"timer_gettime", Syscall::timer_gettime},
    {"timer_delete", Syscall::timer_delete},
    {"setitimer", Syscall::setitimer},
    {"alarm", Syscall::alarm},
    {"kill", Syscall::kill},
    {"rt_sigqueueinfo", Syscall::kill},
    {"tgkill", Syscall::tgkill},
    {"rt_tgsigqueueinfo", Syscall::tgkill},
    {"tkill", Syscall::tkill},
    {"signalfd", Syscall::signalfd},
    {"signalfd4", Syscall::signalfd4},
    {"rt_sigaction", Syscall::sigaction},
};

constexpr Trap kTrapsOfScheduler[] = {
    {"gettid", Syscall::first_of_thread},           // Go
    {"set_robust_list", Syscall::first_of_thread},  // glibc
    {"rt_sigprocmask", Syscall::first_of_thread},   // musl
    {"rseq", Syscall::rseq},
    {"clone", Syscall::clone},
    {"fork", Syscall::fork},
    {"vfork", Syscall::vfork},
    {"execve", Syscall::execve},
    {"execveat", Syscall::execve},
    {"exit", Syscall::exit},
    {"exit_group", Syscall::exit_group},
    {"wait4", Syscall::wait4},
    {"waitid", Syscall::waitid},
    {"pidfd_send_signal", Syscall::pidfd_send_signal},
    {"rt_sigsuspend", Syscall::sigsuspend},
    {"pause", Syscall::pause},
    {"sched_yield", Syscall::yield},
    {"recvfrom", Syscall::recvfrom},
    {"recvmsg", Syscall::recvmsg},
    {"recvmmsg", Syscall::recvmmsg},
    {"accept", Syscall::accept},
    {"accept4", Syscall::accept},
    {"sendto", Syscall::sendto},
    {"sendmsg", Syscall::sendmsg},
    {"connect", Syscall::connect},
    {"bind", Syscall::bind},
    {"flock", Syscall::flock},
    {"open", Syscall::open},
    {"openat", Syscall::openat},
    {"io_getevents", Syscall::io_getevents},
    {"getrandom", Syscall::getrandom},
    {"getrusage", Syscall::getrusage},
    {"times", Syscall::times},
    {"sysinfo", Syscall::sysinfo},
    {"statfs", Syscall::statfs},
    {"fstatfs", Syscall::fstatfs},
    {"sched_getaffinity", Syscall::getaffinity},
    {"getcpu", Syscall::getcpu},
};

// Newer forms of waits. Programs fall back on the older ones, as they do on an older kernel.
constexpr const char* kAbsentWithClock[] = {"epoll_pwait2", "futex_waitv"};
constexpr const char* kAbsentWithScheduler[] = {"clone3", "io_pgetevents"};
// A host syncs its folder under any filter. Without a disk model no power loss follows, and the
// real call would wait for all files of the machine.
constexpr const char* kNoOpsWithoutDisk[] = {"syncfs"};
// These succeed and do nothing: all threads stay on one CPU, and no real disk is waited for.
constexpr const char* kNoOpsWithScheduler[] = {"sched_setaffinity", "sync_file_range"};
// The same for the socket options that start a kernel timer.
constexpr std::pair<int, int> kNoOpSocketOptions[] = {{SOL_SOCKET, SO_KEEPALIVE},
                                                      {SOL_SOCKET, SO_RCVLOWAT},
                                                      {IPPROTO_TCP, TCP_USER_TIMEOUT},
                                                      {IPPROTO_TCP, TCP_CORK},
                                                      {IPPROTO_TCP, TCP_DEFER_ACCEPT}};

void check_libseccomp(int result) {
  if (result < 0) throw std::system_error(-result, std::generic_category(), "libseccomp");
}

// seccomp_load() allocates, which a child must not do between fork and exec.
std::vector<sock_filter> exported(scmp_filter_ctx rules) {
  const proxy::Descriptor file(::memfd_create("filter", MFD_CLOEXEC), "memfd_create");
  check_libseccomp(::seccomp_export_bpf(rules, file.get()));
  std::vector<sock_filter> program(BPF_MAXINSNS);
  const ssize_t bytes = ::pread(file.get(), program.data(), BPF_MAXINSNS * sizeof(sock_filter), 0);
  if (bytes < 0) check_libseccomp(-errno);
  program.resize(static_cast<std::size_t>(bytes) / sizeof(sock_filter));
  return program;
}

std::optional<scmp_arg_cmp> condition_of(const Trap& trap) {
  switch (trap.call) {
    case Syscall::clock_gettime:
    case Syscall::sendmsg:
      return scmp_arg_cmp{5, SCMP_CMP_NE, kFilterBypass, 0};
    case Syscall::epoll_wait:  // one without a timeout does not wait
    case Syscall::epoll_pwait:
      return scmp_arg_cmp{3, SCMP_CMP_NE, 0, 0};
    case Syscall::poll:
      return scmp_arg_cmp{2, SCMP_CMP_NE, 0, 0};
    default:
      if (trap.mask == 0) return std::nullopt;
      return scmp_arg_cmp{trap.argument, SCMP_CMP_MASKED_EQ, trap.mask, trap.value};
  }
}

std::vector<Trap> traps_for(Traps wanted) {
  std::vector<Trap> all;
  if (wanted.disk || wanted.scheduler) all.assign(std::begin(kTraps), std::end(kTraps));
  if (!wanted.reads && !wanted.scheduler)
    std::erase_if(all, [](const Trap& trap) { return trap.call == Syscall::read; });
  if (wanted.clock || wanted.scheduler)
    all.insert(all.end(), std::begin(kTrapsOfClock), std::end(kTrapsOfClock));
  if (!wanted.scheduler) return all;
  // No signal comes before a call is received, so no SignalTracer is needed.
  std::erase_if(all, [](const Trap& trap) {
    return trap.call == Syscall::sigaction || trap.call == Syscall::ptrace ||
           trap.call == Syscall::open || trap.call == Syscall::openat;
  });
  all.insert(all.end(), std::begin(kTrapsOfScheduler), std::end(kTrapsOfScheduler));
  return all;
}

void add_fixed_results(scmp_filter_ctx rules, Traps wanted) {
  const auto answer = [rules](std::span<const char* const> names, std::uint32_t error) {
    for (const char* name : names) {
      const int number = ::seccomp_syscall_resolve_name(name);
      if (number >= 0)
        check_libseccomp(
            ::seccomp_rule_add_array(rules, SCMP_ACT_ERRNO(error), number, 0, nullptr));
    }
  };
  if (wanted.clock || wanted.scheduler) answer(kAbsentWithClock, ENOSYS);
  if (!wanted.disk && !wanted.scheduler) answer(kNoOpsWithoutDisk, 0);
  if (!wanted.scheduler) return;
  answer(kAbsentWithScheduler, ENOSYS);
  answer(kNoOpsWithScheduler, 0);
  for (const auto& [level, option] : kNoOpSocketOptions) {
    const std::array<scmp_arg_cmp, 2> is_it{
        {{1, SCMP_CMP_MASKED_EQ, ~0U, static_cast<scmp_datum_t>(level)},
         {2, SCMP_CMP_MASKED_EQ, ~0U, static_cast<scmp_datum_t>(option)}}};
    check_libseccomp(::seccomp_rule_add_array(rules, SCMP_ACT_ERRNO(0), SCMP_SYS(setsockopt),
                                              is_it.size(), is_it.data()));
  }
}

// A message of one byte, with room for one descriptor.
struct FdMessage {
  FdMessage() noexcept {
    message.msg_iov = &part;
    message.msg_iovlen = 1;
    message.msg_control = control;
    message.msg_controllen = sizeof control;
  }

  alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int))] = {};
  char byte = 0;
  iovec part{&byte, 1};
  msghdr message{};
};

}  // namespace

bool is_file_request(std::uint32_t request) {
  return std::ranges::any_of(kTraps, [request](const Trap& trap) {
    return trap.call == Syscall::ioctl && trap.value == request;
  });
}

std::string syscall_name(int number) {
  if (number == ::seccomp_syscall_resolve_name("tuxcall")) return "clock_gettime";  // from_vdso
  const std::unique_ptr<char, void (*)(void*)> name(
      ::seccomp_syscall_resolve_num_arch(SCMP_ARCH_NATIVE, number), std::free);
  return name ? name.get() : "number " + std::to_string(number);
}

Filter::Filter(Traps traps) : architecture_(::seccomp_arch_native()) {
  const std::unique_ptr<void, void (*)(void*)> rules(::seccomp_init(SCMP_ACT_ALLOW),
                                                     ::seccomp_release);
  if (!rules) check_libseccomp(-ENOMEM);
  check_libseccomp(::seccomp_attr_set(rules.get(), SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_NOTIFY));
  constexpr std::uint32_t kBinarySearch = 2;
  ::seccomp_attr_set(rules.get(), SCMP_FLTATR_CTL_OPTIMIZE, kBinarySearch);
  add_fixed_results(rules.get(), traps);
  for (const Trap& trap : traps_for(traps)) {
    const int number = ::seccomp_syscall_resolve_name(trap.name);  // negative if there is none here
    if (number < 0) continue;
    const std::optional<scmp_arg_cmp> condition = condition_of(trap);
    check_libseccomp(::seccomp_rule_add_array(rules.get(), SCMP_ACT_NOTIFY, number,
                                              condition ? 1 : 0,
                                              condition ? &*condition : nullptr));
    const auto index = static_cast<std::size_t>(number);
    by_number_.resize(std::max(by_number_.size(), index + 1), Syscall::foreign);
    by_number_[index] = trap.call;
  }
  program_ = exported(rules.get());

  int ends[2] = {-1, -1};
  ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends);
  sender_ = proxy::Descriptor(ends[0], "socketpair");
  receiver_ = proxy::Descriptor(ends[1], "socketpair");
}

bool Filter::enter() const noexcept {
  // If the supervisor dies now, this copy must not keep the listener alive in the socket.
  ::close(receiver_.get());
  const sock_fprog program{static_cast<unsigned short>(program_.size()),
                           const_cast<sock_filter*>(program_.data())};
  const auto install = [&program] {
    // Without the second flag, a signal would restart a call that the supervisor has performed.
    return static_cast<int>(::syscall(
        SYS_seccomp, SECCOMP_SET_MODE_FILTER,
        SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, &program));
  };
  int listener = install();
  // Only a process without CAP_SYS_ADMIN needs no_new_privs, which disables setuid programs.
  if (listener < 0 && errno == EACCES && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0)
    listener = install();
  if (listener < 0) return false;

  FdMessage parcel;
  auto* header = reinterpret_cast<cmsghdr*>(parcel.control);
  header->cmsg_level = SOL_SOCKET;
  header->cmsg_type = SCM_RIGHTS;
  header->cmsg_len = CMSG_LEN(sizeof listener);
  std::memcpy(CMSG_DATA(header), &listener, sizeof listener);
  const bool is_sent = ::syscall(SYS_sendmsg, sender_.get(), &parcel.message, MSG_NOSIGNAL, 0, 0,
                                 kFilterBypass) == 1;
  const int error = errno;
  ::close(listener);
  errno = error;
  return is_sent;
}

std::optional<proxy::Descriptor> Filter::take_listener() {
  FdMessage parcel;
  if (::recvmsg(receiver_.get(), &parcel.message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC) != 1)
    return std::nullopt;
  const cmsghdr* header = CMSG_FIRSTHDR(&parcel.message);
  if (header == nullptr)
    throw std::system_error(EMFILE, std::generic_category(), "receive a seccomp listener");
  int listener = -1;
  std::memcpy(&listener, CMSG_DATA(header), sizeof listener);
  return proxy::Descriptor(listener, "receive a seccomp listener");
}

void Filter::stop_receiving() {
  ::shutdown(receiver_.get(), SHUT_RD);
  char byte = 0;
  while (::recv(receiver_.get(), &byte, 1, MSG_DONTWAIT) == 1) {
  }
}

Syscall Filter::syscall_of(const seccomp_data& data) const {
  const auto number = static_cast<std::size_t>(data.nr);
  return data.arch == architecture_ && number < by_number_.size() ? by_number_[number]
                                                                  : Syscall::foreign;
}

}  // namespace cluster::supervision
