// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/syscall_table.h"

#include <cerrno>
#include <csignal>
#include <cstring>
#include <map>
#include <set>
#include <vector>

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/fs.h>
#include <linux/futex.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/ptrace.h>

#include "orchestrator/supervisor/serial/address_layout.h"

namespace supervisor {
namespace {

constexpr ArgumentTest has_bits(unsigned argument, std::uint32_t mask, std::uint32_t value) {
  return {ArgumentTest::Kind::masked_equal, argument, value, mask};
}

constexpr ArgumentTest equals(unsigned argument, std::uint32_t value) {
  return has_bits(argument, ~0U, value);
}

constexpr ArgumentTest differs(unsigned argument, std::uint64_t value) {
  return {ArgumentTest::Kind::not_equal, argument, value};
}

constexpr ArgumentTest at_least(unsigned argument, std::uint64_t value) {
  return {ArgumentTest::Kind::at_least, argument, value};
}

constexpr ArgumentTest kUnlessBypassed = differs(5, kFilterBypass);
constexpr std::uint32_t kFutexCommand = 0x7f;
constexpr std::uint32_t kFutexLockPi2 = 13;  // since Linux 5.14

constexpr Policy kVirtual = Policy::virtualized;
constexpr Policy kBlocks = Policy::may_block;
constexpr Modes kWithDisk = kScheduled | kDiskFaults;
constexpr Modes kWithReads = kScheduled | kReadFaults;
constexpr Modes kWithClock = kScheduled | kClockFaults;

constexpr SyscallRule refused(const char* name, int error, Modes modes = kScheduled) {
  return {.name = name, .policy = Policy::refused, .modes = modes, .error = error};
}

constexpr SyscallRule no_op(const char* name, Modes modes = kScheduled) {
  return {.name = name, .policy = kVirtual, .modes = modes};
}

// clang-format off
constexpr SyscallRule kRules[] = {
    {"write", 3, kBlocks, Handler::transfers, Syscall::write, kWithDisk, kUnlessBypassed},
    {"writev", 3, kBlocks, Handler::transfers, Syscall::writev, kWithDisk, kUnlessBypassed},
    {"pwritev2", 6, kBlocks, Handler::transfers, Syscall::pwritev2, kWithDisk},
    {"read", 3, kBlocks, Handler::transfers, Syscall::read, kWithReads, kUnlessBypassed},
    {"pread64", 4, kBlocks, Handler::transfers, Syscall::read, kWithReads},
    {"readv", 3, kBlocks, Handler::transfers, Syscall::readv, kWithReads},
    {"preadv", 4, kBlocks, Handler::transfers, Syscall::readv, kWithReads},
    {"preadv2", 6, kBlocks, Handler::transfers, Syscall::readv, kWithReads},
    {"sendfile", 4, kBlocks, Handler::transfers, Syscall::sendfile, kWithDisk},
    {"splice", 6, kBlocks, Handler::transfers, Syscall::splice, kWithDisk},
    {"tee", 4, kBlocks, Handler::transfers, Syscall::tee},
    {"vmsplice", 4, kBlocks, Handler::transfers, Syscall::vmsplice},
    {"sendto", 6, kBlocks, Handler::transfers, Syscall::sendto},
    {"sendmsg", 3, kBlocks, Handler::transfers, Syscall::sendmsg, kScheduled, kUnlessBypassed},
    {"sendmmsg", 4, kBlocks, Handler::transfers, Syscall::sendmmsg},
    {"recvfrom", 6, kBlocks, Handler::transfers, Syscall::recvfrom},
    {"recvmsg", 3, kBlocks, Handler::transfers, Syscall::recvmsg},
    {"recvmmsg", 5, kBlocks, Handler::transfers, Syscall::recvmmsg},

    // A slow or stuck disk makes these wait.
    {"pwrite64", 4, kBlocks, Handler::disk, Syscall::pwrite, kWithDisk},
    {"pwritev", 4, kBlocks, Handler::disk, Syscall::pwritev, kWithDisk},
    {"ftruncate", 2, kBlocks, Handler::disk, Syscall::ftruncate, kWithDisk},
    {"fallocate", 4, kBlocks, Handler::disk, Syscall::fallocate, kWithDisk},
    {"fsync", 1, kBlocks, Handler::disk, Syscall::fsync, kWithDisk},
    {"fdatasync", 1, kBlocks, Handler::disk, Syscall::fsync, kWithDisk},
    {"sync", 0, kBlocks, Handler::disk, Syscall::sync, kWithDisk},
    {"syncfs", 1, kBlocks, Handler::disk, Syscall::syncfs, kWithDisk},
    {"copy_file_range", 6, kBlocks, Handler::disk, Syscall::copy_file_range, kWithDisk},
    {"msync", 3, kBlocks, Handler::disk, Syscall::msync, kWithDisk, has_bits(2, MS_SYNC, MS_SYNC)},
    {"io_submit", 3, kBlocks, Handler::disk, Syscall::io_submit, kWithDisk},
    {"open", 2, kBlocks, Handler::disk, Syscall::open},
    {"open", 2, kBlocks, Handler::disk, Syscall::open, kDiskFaults, has_bits(1, O_CREAT, O_CREAT)},
    {"open", 2, kBlocks, Handler::disk, Syscall::open, kDiskFaults, has_bits(1, O_TRUNC, O_TRUNC)},
    {"openat", 3, kBlocks, Handler::disk, Syscall::openat},
    {"openat", 3, kBlocks, Handler::disk, Syscall::openat, kDiskFaults,
     has_bits(2, O_CREAT, O_CREAT)},
    {"openat", 3, kBlocks, Handler::disk, Syscall::openat, kDiskFaults,
     has_bits(2, O_TRUNC, O_TRUNC)},
    {"creat", 2, kBlocks, Handler::disk, Syscall::creat, kWithDisk},
    {"truncate", 2, kBlocks, Handler::disk, Syscall::truncate, kWithDisk},
    {"mkdir", 2, kBlocks, Handler::disk, Syscall::mkdir, kWithDisk},
    {"mkdirat", 3, kBlocks, Handler::disk, Syscall::mkdirat, kWithDisk},
    {"link", 2, kBlocks, Handler::disk, Syscall::link, kWithDisk},
    {"linkat", 5, kBlocks, Handler::disk, Syscall::linkat, kWithDisk},
    {"symlink", 2, kBlocks, Handler::disk, Syscall::symlink, kWithDisk},
    {"symlinkat", 3, kBlocks, Handler::disk, Syscall::symlinkat, kWithDisk},
    {"rename", 2, kBlocks, Handler::disk, Syscall::rename, kWithDisk},
    {"renameat", 4, kBlocks, Handler::disk, Syscall::renameat, kWithDisk},
    {"renameat2", 5, kBlocks, Handler::disk, Syscall::renameat2, kWithDisk},
    {"unlink", 1, kBlocks, Handler::disk, Syscall::unlink, kWithDisk},
    {"unlinkat", 3, kBlocks, Handler::disk, Syscall::unlinkat, kWithDisk},
    {"rmdir", 1, kBlocks, Handler::disk, Syscall::rmdir, kWithDisk},
    {"mknod", 3, kVirtual, Handler::disk, Syscall::mknod},
    {"mknodat", 4, kVirtual, Handler::disk, Syscall::mknodat},
    {"ioctl", 3, kVirtual, Handler::disk, Syscall::ioctl, kWithDisk, equals(1, FICLONE)},
    {"ioctl", 3, kVirtual, Handler::disk, Syscall::ioctl, kWithDisk, equals(1, FICLONERANGE)},
    {"ioctl", 3, kVirtual, Handler::disk, Syscall::ioctl, kWithDisk, equals(1, FS_IOC_SETFLAGS)},
    {"mmap", 6, kVirtual, Handler::disk, Syscall::mmap, kWithDisk,
     has_bits(3, MAP_SHARED | MAP_ANONYMOUS, MAP_SHARED)},
    {"mprotect", 3, kVirtual, Handler::disk, Syscall::mprotect, kWithDisk,
     has_bits(2, PROT_WRITE, PROT_WRITE)},
    {"pkey_mprotect", 4, kVirtual, Handler::disk, Syscall::mprotect, kWithDisk,
     has_bits(2, PROT_WRITE, PROT_WRITE)},
    // The disk's handler refuses these, so that the run records it.
    {"io_uring_setup", 2, Policy::refused, Handler::disk, Syscall::io_uring_setup, kWithDisk, {},
     ENOSYS},
    {"openat2", 4, Policy::refused, Handler::disk, Syscall::openat2, kWithDisk, {}, ENOSYS},
    // For the SignalTracer. Under the scheduler no signal comes before a call is received.
    {"rt_sigaction", 4, kVirtual, Handler::disk, Syscall::sigaction, kDiskFaults | kClockFaults},
    {"ptrace", 4, kVirtual, Handler::disk, Syscall::ptrace, kDiskFaults, equals(0, PTRACE_TRACEME)},
    {"ptrace", 4, kVirtual, Handler::disk, Syscall::ptrace, kDiskFaults, equals(0, PTRACE_ATTACH)},
    {"ptrace", 4, kVirtual, Handler::disk, Syscall::ptrace, kDiskFaults, equals(0, PTRACE_SEIZE)},
    // A host syncs its folder under any filter. Without a disk model no power loss follows, and the
    // real call would wait for all files of the machine.
    no_op("syncfs", kClockFaults),
    no_op("sync_file_range"),

    {"stat", 2, kVirtual, Handler::file_times, Syscall::stat, kWithClock},
    {"lstat", 2, kVirtual, Handler::file_times, Syscall::lstat, kWithClock},
    {"fstat", 2, kVirtual, Handler::file_times, Syscall::fstat, kWithClock},
    {"newfstatat", 4, kVirtual, Handler::file_times, Syscall::fstatat, kWithClock},
    {"statx", 5, kVirtual, Handler::file_times, Syscall::statx, kWithClock},
    {"utime", 2, kVirtual, Handler::file_times, Syscall::utime, kWithClock},
    {"utimes", 2, kVirtual, Handler::file_times, Syscall::utimes, kWithClock},
    {"futimesat", 3, kVirtual, Handler::file_times, Syscall::futimesat, kWithClock},
    {"utimensat", 4, kVirtual, Handler::file_times, Syscall::utimensat, kWithClock},
    {"recvmsg", 3, kBlocks, Handler::packet_times, Syscall::recvmsg, kClockFaults},
    {"recvmmsg", 5, kBlocks, Handler::packet_times, Syscall::recvmmsg, kClockFaults},
    {"ioctl", 3, kVirtual, Handler::packet_times, Syscall::ioctl, kWithClock,
     equals(1, SIOCGSTAMP_OLD)},
    {"ioctl", 3, kVirtual, Handler::packet_times, Syscall::ioctl, kWithClock,
     equals(1, SIOCGSTAMPNS_OLD)},

    // Each program makes the first call when it sets up its first thread. The loader makes the
    // second one for each library, before any of its code runs.
    {kProgramStartSyscall, 2, kVirtual, Handler::code, Syscall::program_start, kWithClock},
    // Go makes no such call on arm64, and this one before it reads the clock.
    {"sched_getaffinity", 3, kVirtual, Handler::code, Syscall::program_start, kClockFaults},
    {"mprotect", 3, kVirtual, Handler::code, Syscall::mprotect, kWithClock, equals(2, PROT_READ)},

    {"futex", 2, kBlocks, Handler::retried, Syscall::futex, kWithClock,
     has_bits(1, kFutexCommand, FUTEX_LOCK_PI)},
    {"futex", 2, kBlocks, Handler::retried, Syscall::futex, kScheduled,
     has_bits(1, kFutexCommand, FUTEX_UNLOCK_PI)},
    {"futex", 2, kBlocks, Handler::retried, Syscall::futex, kWithClock,
     has_bits(1, kFutexCommand, kFutexLockPi2)},
    {"futex", 3, kBlocks, Handler::clock, Syscall::futex, kWithClock},
    {kVdsoSyscall, 1, kVirtual, Handler::clock, Syscall::from_vdso, kWithClock},
    {"clock_gettime", 2, kVirtual, Handler::clock, Syscall::clock_gettime, kWithClock,
     kUnlessBypassed},
    {"gettimeofday", 2, kVirtual, Handler::clock, Syscall::gettimeofday, kWithClock},
    {"time", 1, kVirtual, Handler::clock, Syscall::time, kWithClock},
    {"adjtimex", 1, kVirtual, Handler::clock, Syscall::adjtimex, kWithClock},
    {"clock_adjtime", 2, kVirtual, Handler::clock, Syscall::clock_adjtime, kWithClock},
    {"nanosleep", 2, kBlocks, Handler::clock, Syscall::nanosleep, kWithClock},
    {"clock_nanosleep", 4, kBlocks, Handler::clock, Syscall::clock_nanosleep, kWithClock},
    // Without a timeout these do not wait.
    {"epoll_wait", 4, kBlocks, Handler::clock, Syscall::epoll_wait, kWithClock, differs(3, 0)},
    {"epoll_pwait", 5, kBlocks, Handler::clock, Syscall::epoll_pwait, kWithClock, differs(3, 0)},
    {"poll", 3, kBlocks, Handler::clock, Syscall::poll, kWithClock, differs(2, 0)},
    {"ppoll", 4, kBlocks, Handler::clock, Syscall::ppoll, kWithClock},
    {"select", 5, kBlocks, Handler::clock, Syscall::select, kWithClock},
    {"pselect6", 6, kBlocks, Handler::clock, Syscall::pselect, kWithClock},
    {"rt_sigtimedwait", 4, kBlocks, Handler::clock, Syscall::sigtimedwait, kWithClock},
    {"rt_sigsuspend", 2, kBlocks, Handler::clock, Syscall::sigsuspend},
    {"pause", 0, kBlocks, Handler::clock, Syscall::pause},
    {"sched_yield", 0, kBlocks, Handler::clock, Syscall::yield},

    {"timerfd_settime", 4, kVirtual, Handler::timers, Syscall::timerfd_settime, kWithClock},
    {"timerfd_gettime", 2, kVirtual, Handler::timers, Syscall::timerfd_gettime, kWithClock},
    {"timer_settime", 4, kVirtual, Handler::timers, Syscall::timer_settime, kWithClock},
    {"timer_gettime", 2, kVirtual, Handler::timers, Syscall::timer_gettime, kWithClock},
    {"timer_getoverrun", 1, kVirtual, Handler::timers, Syscall::timer_getoverrun, kWithClock},
    {"timer_delete", 1, kVirtual, Handler::timers, Syscall::timer_delete, kWithClock},
    {"setitimer", 3, kVirtual, Handler::timers, Syscall::setitimer, kWithClock},
    {"getitimer", 2, kVirtual, Handler::timers, Syscall::getitimer, kWithClock},
    {"alarm", 1, kVirtual, Handler::timers, Syscall::alarm, kWithClock},

    // A new thread makes one of these calls before it does anything else: in Go, glibc and musl.
    {"gettid", 0, kVirtual, Handler::machine},
    {"set_robust_list", 2, kVirtual, Handler::machine},
    {"rt_sigprocmask", 4, kVirtual, Handler::machine},
    {"clone", 2, kVirtual, Handler::processes, Syscall::clone},
    {"fork", 0, kVirtual, Handler::processes, Syscall::fork},
    {"vfork", 0, kVirtual, Handler::processes, Syscall::vfork},
    {"execve", 0, kVirtual, Handler::processes, Syscall::execve},
    {"execveat", 1, kVirtual, Handler::processes, Syscall::execve},
    {"exit", 1, kVirtual, Handler::processes, Syscall::exit},
    {"exit_group", 1, kVirtual, Handler::processes, Syscall::exit_group},
    {"kill", 2, kVirtual, Handler::processes, Syscall::kill},
    // A trapped call fails once squall is gone, and a keeper must then still kill its program.
    {"kill", 2, kVirtual, Handler::processes, Syscall::kill, kClockFaults, differs(1, SIGKILL)},
    {"rt_sigqueueinfo", 3, kVirtual, Handler::processes, Syscall::kill, kWithClock},
    {"tgkill", 3, kVirtual, Handler::processes, Syscall::tgkill, kWithClock},
    {"rt_tgsigqueueinfo", 4, kVirtual, Handler::processes, Syscall::tgkill, kWithClock},
    {"tkill", 2, kVirtual, Handler::processes, Syscall::tkill, kWithClock},
    {"pidfd_send_signal", 4, kVirtual, Handler::processes, Syscall::pidfd_send_signal, kWithClock},
    {"signalfd", 3, kVirtual, Handler::processes, Syscall::signalfd, kWithClock},
    {"signalfd4", 4, kVirtual, Handler::processes, Syscall::signalfd4, kWithClock},
    {"ptrace", 2, kVirtual, Handler::processes, Syscall::ptrace},

    {"wait4", 4, kBlocks, Handler::retried, Syscall::wait4},
    {"waitid", 4, kBlocks, Handler::retried, Syscall::waitid},
    {"flock", 2, kBlocks, Handler::retried, Syscall::flock},
    {"fcntl", 3, kBlocks, Handler::retried, Syscall::fcntl, kScheduled, equals(1, F_SETLKW)},
    {"fcntl", 3, kBlocks, Handler::retried, Syscall::fcntl, kScheduled, equals(1, F_OFD_SETLKW)},
    {"semop", 3, kBlocks, Handler::retried, Syscall::semop},
    {"semtimedop", 4, kBlocks, Handler::retried, Syscall::semtimedop},
    {"msgsnd", 4, kBlocks, Handler::retried, Syscall::msgsnd},
    {"msgrcv", 5, kBlocks, Handler::retried, Syscall::msgrcv},
    {"mq_timedsend", 5, kBlocks, Handler::retried, Syscall::mq_timed, kWithClock},
    {"mq_timedreceive", 5, kBlocks, Handler::retried, Syscall::mq_timed, kWithClock},
    {"io_getevents", 5, kBlocks, Handler::retried, Syscall::io_getevents},

    {"accept", 3, kBlocks, Handler::sockets, Syscall::accept},
    {"accept4", 4, kBlocks, Handler::sockets, Syscall::accept},
    {"connect", 3, kBlocks, Handler::sockets, Syscall::connect},
    {"bind", 3, kVirtual, Handler::sockets, Syscall::bind},
    {"listen", 2, kVirtual, Handler::sockets, Syscall::listen},
    {"setsockopt", 5, kVirtual, Handler::sockets, Syscall::setsockopt},
    {"getsockopt", 5, kVirtual, Handler::sockets, Syscall::getsockopt},

    // These change what a descriptor stands for, or whether another thread's wait is over.
    {"close", 1, kVirtual, Handler::descriptors, Syscall::close, kScheduled, kUnlessBypassed},
    {"close_range", 3, kVirtual, Handler::descriptors, Syscall::close_range, kScheduled,
     kUnlessBypassed},
    {"dup2", 2, kVirtual, Handler::descriptors, Syscall::dup2},
    {"dup3", 3, kVirtual, Handler::descriptors, Syscall::dup2},
    {"fcntl", 3, kVirtual, Handler::descriptors, Syscall::set_flags, kScheduled,
     equals(1, F_SETFL)},
    {"ioctl", 3, kVirtual, Handler::descriptors, Syscall::set_flags, kScheduled,
     equals(1, FIONBIO)},
    {"ioctl", 3, kVirtual, Handler::descriptors, Syscall::signal_on_io, kScheduled,
     equals(1, FIOASYNC)},
    {"mq_notify", 2, kVirtual, Handler::descriptors, Syscall::signal_on_io},
    {"epoll_ctl", 3, kVirtual, Handler::descriptors, Syscall::epoll_ctl},
    {"shutdown", 2, kVirtual, Handler::descriptors},

    {"getrandom", 3, kVirtual, Handler::machine, Syscall::getrandom},
    {"getrusage", 2, kVirtual, Handler::machine, Syscall::getrusage},
    {"times", 1, kVirtual, Handler::machine, Syscall::times},
    {"sysinfo", 1, kVirtual, Handler::machine, Syscall::sysinfo},
    {"statfs", 2, kVirtual, Handler::machine, Syscall::statfs},
    {"fstatfs", 2, kVirtual, Handler::machine, Syscall::fstatfs},
    {"sched_getaffinity", 3, kVirtual, Handler::machine, Syscall::getaffinity},
    {"getcpu", 2, kVirtual, Handler::machine, Syscall::getcpu},
    no_op("sched_setaffinity"),  // all threads stay on one CPU
    {"getdents64", 3, kVirtual, Handler::unseen, Syscall::getdents},
    {"uname", 1, kVirtual, Handler::unseen, Syscall::uname, kScheduled, kUnlessBypassed},
    {"mmap", 6, kVirtual, Handler::unseen, Syscall::mmap, kScheduled, at_least(1, kHugePageBytes)},

    // Programs fall back on older calls, as they do on an older kernel.
    refused("epoll_pwait2", ENOSYS, kWithClock), refused("futex_waitv", ENOSYS, kWithClock),
    refused("futex_wait", ENOSYS, kWithClock), refused("futex_wake", ENOSYS, kWithClock),
    refused("futex_requeue", ENOSYS, kWithClock), refused("clone3", ENOSYS),
    refused("io_pgetevents", ENOSYS), refused("io_uring_enter", ENOSYS),
    refused("io_uring_register", ENOSYS), refused("pidfd_getfd", ENOSYS),
    refused("rseq", ENOSYS),  // it would show the CPU number
    // These wait in the kernel, or report real time, in ways that no rule could see.
    refused("userfaultfd", ENOSYS), refused("fanotify_init", ENOSYS),
    refused("fanotify_mark", ENOSYS), refused("perf_event_open", ENOSYS), refused("bpf", ENOSYS),
    // These would change the machine.
    refused("settimeofday", EPERM, kWithClock), refused("clock_settime", EPERM, kWithClock),
    refused("acct", EPERM), refused("swapon", EPERM), refused("swapoff", EPERM),
    refused("reboot", EPERM), refused("syslog", EPERM), refused("iopl", EPERM),
    refused("ioperm", EPERM), refused("init_module", EPERM), refused("finit_module", EPERM),
    refused("delete_module", EPERM), refused("kexec_load", EPERM),
    refused("kexec_file_load", EPERM), refused("vhangup", EPERM),
    // Linux no longer has these, or never had.
    refused("_sysctl", ENOSYS), refused("afs_syscall", ENOSYS), refused("create_module", ENOSYS),
    refused("epoll_ctl_old", ENOSYS), refused("epoll_wait_old", ENOSYS),
    refused("get_kernel_syms", ENOSYS), refused("getpmsg", ENOSYS), refused("putpmsg", ENOSYS),
    refused("lookup_dcookie", ENOSYS), refused("nfsservctl", ENOSYS),
    refused("query_module", ENOSYS), refused("security", ENOSYS), refused("uselib", ENOSYS),
    refused("vserver", ENOSYS),
    // Too new for any program to depend on.
    refused("statmount", ENOSYS), refused("listmount", ENOSYS), refused("listns", ENOSYS),
    refused("lsm_get_self_attr", ENOSYS), refused("lsm_set_self_attr", ENOSYS),
    refused("lsm_list_modules", ENOSYS), refused("mseal", ENOSYS), refused("setxattrat", ENOSYS),
    refused("getxattrat", ENOSYS), refused("listxattrat", ENOSYS), refused("removexattrat", ENOSYS),
    refused("open_tree_attr", ENOSYS), refused("file_getattr", ENOSYS),
    refused("file_setattr", ENOSYS), refused("rseq_slice_yield", ENOSYS),

    {"access"}, {"add_key"}, {"brk"}, {"cachestat"}, {"capget"}, {"capset"}, {"chdir"}, {"chmod"},
    {"chown"}, {"chroot"}, {"clock_getres"}, {"dup"}, {"epoll_create"}, {"epoll_create1"},
    {"eventfd"}, {"eventfd2"}, {"faccessat"}, {"faccessat2"}, {"fadvise64"}, {"fchdir"}, {"fchmod"},
    {"fchmodat"}, {"fchmodat2"}, {"fchown"}, {"fchownat"}, {"fgetxattr"}, {"flistxattr"},
    {"fremovexattr"}, {"fsconfig"}, {"fsetxattr"}, {"fsmount"}, {"fsopen"}, {"fspick"},
    {"get_mempolicy"}, {"get_robust_list"}, {"get_thread_area"}, {"getcwd"}, {"getdents"},
    {"getegid"}, {"geteuid"}, {"getgid"}, {"getgroups"}, {"getpeername"},
    {"getpgid"}, {"getpgrp"}, {"getpid"}, {"getppid"}, {"getpriority"}, {"getresgid"},
    {"getresuid"}, {"getrlimit"}, {"getsid"}, {"getsockname"}, {"getuid"}, {"getxattr"},
    {"inotify_add_watch"}, {"inotify_init"}, {"inotify_init1"}, {"inotify_rm_watch"}, {"io_cancel"},
    {"io_destroy"}, {"io_setup"}, {"ioprio_get"}, {"ioprio_set"}, {"kcmp"}, {"keyctl"},
    {"landlock_add_rule"}, {"landlock_create_ruleset"}, {"landlock_restrict_self"}, {"lchown"},
    {"lgetxattr"}, {"listxattr"}, {"llistxattr"}, {"lremovexattr"}, {"lseek"}, {"lsetxattr"},
    {"madvise"}, {"map_shadow_stack"}, {"mbind"}, {"membarrier"}, {"memfd_create"},
    {"memfd_secret"}, {"migrate_pages"}, {"mincore"}, {"mlock"}, {"mlock2"}, {"mlockall"},
    {"modify_ldt"}, {"mount"}, {"mount_setattr"}, {"move_mount"}, {"move_pages"}, {"mq_getsetattr"},
    {"mq_open"}, {"mq_unlink"}, {"mremap"}, {"msgctl"}, {"msgget"}, {"munlock"},
    {"munlockall"}, {"munmap"}, {"name_to_handle_at"}, {"open_by_handle_at"}, {"open_tree"},
    {"personality"}, {"pidfd_open"}, {"pipe"}, {"pipe2"}, {"pivot_root"}, {"pkey_alloc"},
    {"pkey_free"}, {"prctl"}, {"prlimit64"}, {"process_madvise"}, {"process_mrelease"},
    {"process_vm_readv"}, {"process_vm_writev"}, {"quotactl"}, {"quotactl_fd"}, {"readahead"},
    {"readlink"}, {"readlinkat"}, {"remap_file_pages"}, {"removexattr"}, {"request_key"},
    {"restart_syscall"}, {"rt_sigaction"}, {"rt_sigpending"}, {"rt_sigreturn"},
    {"sched_get_priority_max"}, {"sched_get_priority_min"}, {"sched_getattr"}, {"sched_getparam"},
    {"sched_getscheduler"}, {"sched_rr_get_interval"}, {"sched_setattr"}, {"sched_setparam"},
    {"sched_setscheduler"}, {"seccomp"}, {"semctl"}, {"semget"}, {"set_mempolicy"},
    {"set_mempolicy_home_node"}, {"set_thread_area"}, {"set_tid_address"}, {"setdomainname"},
    {"setfsgid"}, {"setfsuid"}, {"setgid"}, {"setgroups"}, {"sethostname"}, {"setns"}, {"setpgid"},
    {"setpriority"}, {"setregid"}, {"setresgid"}, {"setresuid"}, {"setreuid"}, {"setrlimit"},
    {"setsid"}, {"setuid"}, {"setxattr"}, {"shmat"}, {"shmctl"}, {"shmdt"}, {"shmget"},
    {"sigaltstack"}, {"socket"}, {"socketpair"}, {"sysfs"}, {"timer_create"}, {"timerfd_create"},
    {"umask"}, {"umount2"}, {"unshare"}, {"uprobe"}, {"uretprobe"}, {"ustat"},
};
// clang-format on

std::string heading_of(const SyscallRule& rule) {
  switch (rule.policy) {
    case Policy::may_block:
      return "May block";
    case Policy::virtualized:
      return rule.handler == Handler::none ? "Virtualized: succeed and do nothing" : "Virtualized";
    case Policy::refused:
      return fmt::format("Refused with {}", ::strerrorname_np(rule.error));
    default:
      return "Passed through";
  }
}

}  // namespace

bool ArgumentTest::holds(const seccomp_data& call) const {
  if (kind == Kind::always) return true;
  const std::uint64_t given = call.args[argument];
  if (kind == Kind::at_least) return given >= value;
  return kind == Kind::not_equal ? given != value : (given & mask) == value;
}

std::span<const SyscallRule> syscall_rules() {
  return kRules;
}

std::string syscall_reference() {
  constexpr std::size_t kWidth = 140;
  std::map<std::string, std::set<std::string>> groups;
  for (const SyscallRule& rule : kRules) {
    if ((rule.modes & kScheduled) == 0) continue;
    const bool depends = rule.test.kind != ArgumentTest::Kind::always &&
                         rule.test.value != kFilterBypass && rule.call != Syscall::futex;
    groups[heading_of(rule)].insert(fmt::format("`{}`{}", rule.name, depends ? "\\*" : ""));
  }
  std::string text;
  for (const auto& [heading, names] : groups) {
    text += fmt::format("## {}\n", heading);
    std::size_t column = kWidth;
    for (const std::string& name : names) {
      if (column + name.size() >= kWidth) column = 0;
      text += (column == 0 ? '\n' : ' ') + name;
      column += name.size() + 1;
    }
    text += "\n\n";
  }
  text.pop_back();
  return text;
}

}  // namespace supervisor
