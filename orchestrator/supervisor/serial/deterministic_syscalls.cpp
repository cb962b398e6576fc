// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/deterministic_syscalls.h"

#include <algorithm>
#include <sstream>

#include <elf.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/statfs.h>
#include <sys/sysinfo.h>
#include <sys/sysmacros.h>
#include <sys/times.h>
#include <unistd.h>

#include "orchestrator/supervisor/socket_messages.h"
#include "orchestrator/supervisor/time/cycle_counter.h"
#include "orchestrator/supervisor/time/vdso.h"
#include "proxy/wire/seconds.h"

namespace supervisor {
namespace {

constexpr std::uint64_t kMemory = std::uint64_t{8} << 30;

constexpr std::pair<std::string_view, std::string_view> kFixedFiles[] = {
    {"/proc/meminfo",
     "MemTotal:        8388608 kB\nMemFree:         4194304 kB\nMemAvailable:    4194304 kB\n"
     "Buffers:               0 kB\nCached:                0 kB\nSwapTotal:             0 kB\n"
     "SwapFree:              0 kB\n"},
    {"/sys/devices/system/cpu/online", "0\n"},
    {"/sys/devices/system/cpu/possible", "0\n"},
    {"/sys/devices/system/cpu/present", "0\n"},
    {"/sys/kernel/mm/transparent_hugepage/enabled", "always [madvise] never\n"},
    {"/sys/kernel/mm/transparent_hugepage/hpage_pmd_size", "2097152\n"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
    {"/proc/diskstats", ""},
    {"/proc/vmstat", ""},
    {"/proc/sys/fs/file-nr", "1000\t0\t1000000\n"},
    {"/proc/net/sockstat", "sockets: used 100\n"},
    {"/proc/mounts", "/dev/root / ext4 rw 0 0\n"}};

// In /proc/PID.
constexpr std::pair<std::string_view, std::string_view> kFixedProcessEntries[] = {
    {"statm", "100000 10000 1000 1000 0 10000 0\n"},
    {"io", "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\n"},
    // Prometheus clients publish these, so they are in the size of a server's replies.
    {"limits",
     "Limit                     Soft Limit           Hard Limit           Units     \n"
     "Max processes             unlimited            unlimited            processes \n"
     "Max open files            65536                65536                files     \n"
     "Max address space         unlimited            unlimited            bytes     \n"},
    {"schedstat", "0 0 0\n"},
    {"cgroup", "0::/\n"},
    {"mounts", "/dev/root / ext4 rw 0 0\n"},
    {"mountinfo", "1 1 8:1 / / rw - ext4 /dev/root rw\n"}};

Answer store_random_bytes(const Caller& caller, std::uint64_t address, std::uint64_t size,
                          raft::Random& random) {
  constexpr std::uint64_t kMaxRandomBytes = 1 << 25;  // as in Linux
  size = std::min(size, kMaxRandomBytes);
  std::vector<std::uint64_t> words(size / sizeof(std::uint64_t) + 1);
  std::ranges::generate(words, [&random] { return random.next(); });
  return result_of(caller.write(address, words.data(), size) ? static_cast<std::int64_t>(size)
                                                             : -EFAULT);
}

// The state and the next five fields (ppid to tpgid) are kept. The later ones differ between runs.
std::string deterministic_stat(const std::string& text) {
  constexpr int kIdentifying = 6;
  constexpr int kResident = 21;
  const std::size_t name_end = text.rfind(')') + 1;
  std::istringstream fields(text.substr(name_end));
  std::string fixed = text.substr(0, name_end);
  std::string field;
  for (int place = 0; fields >> field; ++place) {
    if (place == 0 && field != "Z") field = "S";
    if (place >= kIdentifying) field = place == kResident ? "10000" : "0";
    fixed += ' ' + field;
  }
  return fixed + '\n';
}

std::string deterministic_status(const std::string& text) {
  std::istringstream lines(text);
  std::string fixed;
  for (std::string line; std::getline(lines, line);) {
    const std::string key = line.substr(0, line.find(':') + 1);
    if (line.ends_with(" kB")) line = key + "\t   40000 kB";
    if (key.ends_with("_switches:") || key == "Cpus_allowed_list:") line = key + "\t0";
    if (key == "Cpus_allowed:") line = key + "\t1";
    if (key == "State:" && !line.contains('Z')) line = key + "\tS (sleeping)";
    if (key != "SigQ:") fixed += line + '\n';
  }
  return fixed;
}

// Of the first CPU, without what changes.
std::string deterministic_cpuinfo(const std::string& text) {
  std::istringstream lines(text.substr(0, text.find("\n\n") + 1));
  std::string fixed;
  for (std::string line; std::getline(lines, line);) {
    const std::string key = line.substr(0, line.find(':') + 1);
    if (key.starts_with("cpu MHz")) line = fmt::format("{} {}.000", key, kVirtualCpuMegahertz);
    if (key.starts_with("siblings") || key.starts_with("cpu cores")) line = key + " 1";
    if (!key.starts_with("bogomips")) fixed += line + '\n';
  }
  return fixed + '\n';
}

std::optional<std::string> deterministic_text_of(const TimedCall& call, std::string path,
                                                 raft::Random& random) {
  const Caller& caller = call.caller;
  if (path == "/proc/cpuinfo") return deterministic_cpuinfo(caller.text_of("root" + path));
  if (path == "/proc/sys/kernel/osrelease") return fmt::format("{}\n", kVirtualKernelRelease);
  if (path == "/proc/version")
    return fmt::format("Linux version {} {}\n", kVirtualKernelRelease, kVirtualKernelBuild);
  if (path == "/proc/uptime")
    return fmt::format("{0:.2f} {0:.2f}\n", squall::in_seconds(call.now.mono));
  if (path == "/proc/stat") {
    return fmt::format("cpu  1 0 1 1000 0 0 0 0 0 0\ncpu0 1 0 1 1000 0 0 0 0 0 0\nbtime {}\n",
                       call.now.wall_offset / std::chrono::seconds(1));
  }
  for (const auto& [known, text] : kFixedFiles) {
    if (path == known) return std::string(text);
  }
  if (path == "/proc/sys/kernel/random/uuid" || path == "/proc/sys/kernel/random/boot_id") {
    const std::uint64_t bits = path.ends_with("uuid") ? random.next() : 0;
    return fmt::format("{:08x}-0000-4000-8000-{:012x}\n", bits >> 32, bits & UINT32_MAX);
  }
  const std::string entry = path.substr(path.rfind('/') + 1);
  if (!path.starts_with("/proc/") || path.contains("/net/")) return std::nullopt;
  for (const auto& [known, text] : kFixedProcessEntries) {
    if (entry == known) return std::string(text);
  }
  if (entry != "stat" && entry != "status") return std::nullopt;
  if (path.starts_with("/proc/self/") || path.starts_with("/proc/thread-self/"))
    path = fmt::format("/proc/{}{}", caller.namespace_pid(), path.substr(path.find('/', 6)));
  const std::string text = caller.text_of("root" + path);
  if (text.empty()) return std::nullopt;
  return entry == "stat" ? deterministic_stat(text) : deterministic_status(text);
}

std::optional<Answer> serve_path(const TimedCall& call, std::size_t argument,
                                 raft::Random& random) {
  const std::string path = call.caller.read_path(call.argument(argument)).value_or("");
  // The JVM names a file there after its PID, which many nodes share. It can do without.
  if (path.starts_with("/tmp/hsperfdata_")) return Answer::error(EACCES);
  for (const char* of_machine :
       {"/sys/fs/cgroup/", "/sys/block/", "/sys/class/net/", "/proc/pressure/"}) {
    if (path.starts_with(of_machine)) return Answer::error(ENOENT);
  }
  const bool makes_folder = call.syscall == Syscall::mkdir || call.syscall == Syscall::mkdirat;
  if (makes_folder || !(path.starts_with("/proc/") || path.starts_with("/sys/")))
    return std::nullopt;
  const std::optional<std::string> text = deterministic_text_of(call, path, random);
  if (!text) return std::nullopt;
  const proxy::Descriptor file(::memfd_create("steady", MFD_CLOEXEC), "memfd_create");
  checked(::pwrite(file.get(), text->data(), text->size(), 0), "write a file in memory");
  return result_of(
      call.request.inject_fd(file.get(), (call.integer(argument + 1) & O_CLOEXEC) != 0));
}

Answer stored_at(const TimedCall& call, std::size_t argument, const auto& value,
                 std::int64_t result = 0) {
  const std::uint64_t address = call.argument(argument);
  return result_of(address == 0 || call.caller.store(address, value) ? result : -EFAULT);
}

// The free space of the machine's disk changes all the time.
Answer serve_statfs(const TimedCall& call) {
  constexpr std::uint64_t kBlocks = 1 << 24;
  const std::optional<Handle> file =
      call.syscall == Syscall::fstatfs ? call.caller.fetch(call.integer(0))
                                       : call.caller.locate(AT_FDCWD, call.argument(0), true).file;
  struct statfs system{};
  if (!file || ::fstatfs(file->get(), &system) != 0 || system.f_blocks == 0) return Answer::pass();
  system.f_blocks = system.f_files = kBlocks;
  system.f_bfree = system.f_bavail = system.f_ffree = kBlocks / 2;
  system.f_fsid = {};
  return stored_at(call, 1, system);
}

Answer serve_sysinfo(const TimedCall& call) {
  struct sysinfo machine{};
  machine.uptime = call.now.mono / std::chrono::seconds(1);
  machine.totalram = kMemory;
  machine.freeram = kMemory / 2;
  machine.procs = 1;
  machine.mem_unit = 1;
  return stored_at(call, 0, machine);
}

}  // namespace

std::optional<Answer> serve_machine_file(const TimedCall& call, raft::Random& random) {
  if (call.syscall == Syscall::open || call.syscall == Syscall::mkdir)
    return serve_path(call, 0, random);
  const bool is_relative = call.syscall == Syscall::openat || call.syscall == Syscall::mkdirat;
  return is_relative ? serve_path(call, 1, random) : std::nullopt;
}

Answer serve_machine_call(const TimedCall& call, raft::Random& random) {
  switch (call.syscall) {
    case Syscall::getrandom:
      return store_random_bytes(call.caller, call.argument(0), call.argument(1), random);
    case Syscall::getrusage:
      return stored_at(call, 1, rusage{});
    case Syscall::times:
      return stored_at(call, 0, tms{}, call.now.mono / std::chrono::milliseconds(10));
    case Syscall::sysinfo:
      return serve_sysinfo(call);
    case Syscall::statfs:
    case Syscall::fstatfs:
      return serve_statfs(call);
    case Syscall::getaffinity:
      if (call.argument(1) < sizeof(std::uint64_t)) return Answer::pass();
      return stored_at(call, 2, std::uint64_t{1}, sizeof(std::uint64_t));
    case Syscall::getcpu:
      stored_at(call, 1, 0U);
      return stored_at(call, 0, 0U);
    default:
      return Answer::pass();
  }
}

std::optional<Answer> serve_random_device(const TimedCall& call, const Handle& file,
                                          raft::Random& random) {
  const FileStatus& status = file.status();
  if (!S_ISCHR(status.st_mode) ||
      (status.st_rdev != makedev(1, 8) && status.st_rdev != makedev(1, 9)))
    return std::nullopt;
  if (call.syscall == Syscall::read)
    return store_random_bytes(call.caller, call.argument(1), call.argument(2), random);
  const std::optional<Message> into = load_buffers(call.caller, call.argument(1), call.argument(2));
  if (!into) return std::nullopt;
  std::int64_t size = 0;
  for (const iovec& part : into->buffers)
    size += store_random_bytes(call.caller, reinterpret_cast<std::uintptr_t>(part.iov_base),
                               part.iov_len, random)
                .value;
  return result_of(size);
}

// The loader has mapped a program's libraries when it sets up the first thread. In dlopen, it
// protects the relocated data behind a library's code before any of that code runs.
void hide_hardware_random(const TimedCall& call, std::span<const Mapping> mappings) {
  constexpr std::string_view kLibrary = "/libstdc++.so";
  bool may_be_new = call.syscall == Syscall::program_start && call.caller.thread() == call.process;
  if (call.syscall == Syscall::mprotect) {
    for (const Mapping& mapping : mappings) {
      if (mapping.to <= call.argument(0)) may_be_new = mapping.path.contains(kLibrary);
    }
  }
  if (may_be_new) cpu::hide_random_instructions(call.caller, kLibrary);
}

void seed_new_program(const Caller& caller, raft::Random& random) {
  constexpr std::uint64_t kBytes = 16;
  store_random_bytes(caller, auxiliary_value(caller, AT_RANDOM), kBytes, random);
}

}  // namespace supervisor
