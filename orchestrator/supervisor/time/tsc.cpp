// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/time/tsc.h"

#ifdef __x86_64__
#include <cmath>
#include <cstring>
#include <map>
#include <mutex>
#include <set>
#include <thread>
#include <tuple>

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include "orchestrator/supervisor/code/instruction.h"
#include "orchestrator/supervisor/code/process_code.h"
#include "orchestrator/supervisor/code/tsc_sites.h"
#include "orchestrator/supervisor/time/vdso.h"

extern "C" const char squall_tsc_begin[], squall_tsc_read[], squall_tsc_end[];

namespace supervisor {
namespace {

using Kind = Instruction::Kind;

// Nothing if one leaves no room for a jump. Some readings of each clock would be worse than all of
// the real one.
using FileSites = std::optional<std::vector<TscSite>>;

FileSites sites_in_file(const std::string& path) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return std::vector<TscSite>();
  const Handle file(fd);
  const auto size = static_cast<std::size_t>(file.status().st_size);
  void* const bytes = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE, fd, 0);
  if (bytes == MAP_FAILED) return std::vector<TscSite>();
  FileSites sites = find_tsc_sites({static_cast<char*>(bytes), size});
  ::munmap(bytes, size);
  return sites;
}

// In a chroot, the paths in /proc/PID/maps begin with the chroot's own folder.
std::string path_through_root(const Caller& caller, std::string_view path) {
  const std::string link = fmt::format("/proc/{}/root", caller.thread());
  const std::string root = link_text(AT_FDCWD, link);
  if (path.starts_with(root + '/')) path.remove_prefix(root.size());
  return link + std::string(path);
}

const FileSites& sites_of(const Caller& caller, const Mapping& mapping) {
  static std::mutex mutex;  // in real time, each supervisor has a thread
  static std::map<std::pair<std::string, std::uint64_t>, FileSites> known;
  const std::lock_guard lock(mutex);
  const auto [entry, is_new] = known.try_emplace({mapping.path, mapping.inode}, std::in_place);
  // The loader has timed its start already, only for its statistics.
  if (is_new && mapping.path.find("/ld-linux") == std::string::npos)
    entry->second = sites_in_file(path_through_root(caller, mapping.path));
  return entry->second;
}

// Fixed point, with 32 fractional bits. A program may know the machine's frequency from the CPU.
std::uint64_t ticks_per_nanosecond(ClockUse use) {
  constexpr int kPlaces = 32;
  if (use == ClockUse::virtual_time) return (std::uint64_t{kVirtualCpuMegahertz} << kPlaces) / 1000;
  static const std::uint64_t kMeasured = [] {
    const Nanos begin = true_time().mono;
    const std::uint64_t first = __builtin_ia32_rdtsc();
    // Calibration, once per process: the sleep is the interval over which ticks are counted.
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
    const Nanos time = true_time().mono - begin;
    const auto ticks = static_cast<double>(__builtin_ia32_rdtsc() - first);
    return static_cast<std::uint64_t>(
        std::ldexp(ticks / static_cast<double>(time.count()), kPlaces));
  }();
  return kMeasured;
}

// The code that runs in place of the sites of one mapping.
class Trampolines {
 public:
  static std::size_t size_for(std::size_t sites) {
    constexpr std::size_t kMaxBytesPerSite = 128;
    return static_cast<std::size_t>(squall_tsc_end - squall_tsc_begin) + sites * kMaxBytesPerSite;
  }

  Trampolines(std::uint64_t address, std::uint64_t clock_function, std::uint64_t rate)
      : address_(address), code_(squall_tsc_begin, squall_tsc_end) {
    const std::string parameters = bytes_of(clock_function) + bytes_of(rate);
    code_.replace(0, parameters.size(), parameters);
  }

  // Returns the jump that belongs at `origin`.
  std::string add(std::uint64_t origin, std::string_view site) {
    std::string jump = transfer('\xe9', origin, end());
    while (!site.empty()) {
      const Instruction one = decode_instruction(site).value();
      move(one, site.substr(0, one.size), origin);
      site.remove_prefix(one.size);
      origin += one.size;
    }
    code_ += transfer('\xe9', end(), origin);
    return jump;
  }

  const std::string& code() const { return code_; }

 private:
  static std::string transfer(char opcode, std::uint64_t from, std::uint64_t to) {
    return opcode + bytes_of(static_cast<std::uint32_t>(to - from - kJumpBytes));
  }

  std::uint64_t end() const { return address_ + code_.size(); }

  void move(const Instruction& one, std::string_view bytes, std::uint64_t origin) {
    using namespace std::string_view_literals;
    if (one.kind == Kind::rdtsc || one.kind == Kind::rdtscp) {
      code_ += "\x48\x8d\x64\x24\x80"sv;  // lea -128(%rsp), %rsp: past the red zone
      code_ += transfer('\xe8', end(),
                        address_ + static_cast<std::uint64_t>(squall_tsc_read - squall_tsc_begin));
      code_ += "\x48\x8d\xa4\x24\x80\0\0\0"sv;                  // lea 128(%rsp), %rsp
      if (one.kind == Kind::rdtscp) code_ += "\xb9\0\0\0\0"sv;  // mov $0, %ecx: the CPU
      return;
    }
    std::string moved(bytes);
    if (one.memory && one.memory->base == Instruction::kNextInstruction) {
      const auto displacement = static_cast<std::uint32_t>(
          static_cast<std::uint64_t>(one.memory->displacement) + origin - end());
      moved.replace(one.memory->displacement_at, sizeof displacement, bytes_of(displacement));
    }
    code_ += moved;
  }

  std::uint64_t address_;
  std::string code_;
};

std::optional<std::uint64_t> map_near(Tracee& tracee, const Mapping& mapping, std::size_t size) {
  const std::optional<std::uint64_t> address =
      free_address_near(Caller(tracee.tid()).text_of("maps"), mapping, size);
  if (!address) return std::nullopt;
  const std::int64_t mapped =
      tracee.call(SYS_mmap, {*address, size, PROT_READ | PROT_EXEC,
                             MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, ~0ULL, 0});
  return mapped < 0 ? std::nullopt : address;
}

// Mappings that got no trampolines. Each attempt restarts the thread's syscall, which would lead to
// the next attempt.
class Unpatchable {
 public:
  bool has(const Caller& caller, const Mapping& mapping) {
    const std::lock_guard lock(mutex_);
    return !mappings_.empty() && mappings_.contains(key_of(caller, mapping));
  }

  void add(const Caller& caller, const Mapping& mapping) {
    const std::lock_guard lock(mutex_);
    mappings_.insert(key_of(caller, mapping));
  }

 private:
  using Key = std::tuple<pid_t, std::uint64_t, std::uint64_t>;

  static Key key_of(const Caller& caller, const Mapping& mapping) {
    return {caller.process(), mapping.from, mapping.inode};
  }

  std::mutex mutex_;
  std::set<Key> mappings_;
};

}  // namespace

void replace_tsc_reads(const Caller& caller, std::span<const Mapping> mappings, ClockUse use,
                       Unmodelled& unmodelled, const std::function<Tracee*()>& stop) {
  static Unpatchable unpatchable;
  for (const Mapping& mapping : mappings) {
    const auto give_up = [&] {
      const std::string_view name =
          std::string_view(mapping.path).substr(mapping.path.rfind('/') + 1);
      unmodelled.note(caller, fmt::format("code in {} whose rdtsc reads the real clock", name));
      if (use == ClockUse::virtual_time) unmodelled.note_real_time("program reads the real clock");
    };
    const FileSites& found = sites_of(caller, mapping);
    if (!found) {
      give_up();
      continue;
    }
    const std::vector<TscSite>& sites = *found;
    const auto address_of = [&](const TscSite& site) {
      return mapping.from + site.offset - mapping.offset;
    };
    const auto is_mapped = [&](const TscSite& site) {
      return site.offset >= mapping.offset && address_of(site) + site.code.size() <= mapping.to;
    };
    if (sites.empty() || !std::ranges::all_of(sites, is_mapped)) continue;
    std::string first(sites.front().code.size(), '\0');
    caller.read(address_of(sites.front()), first.data(), first.size());
    if (first != sites.front().code) continue;
    if (unpatchable.has(caller, mapping)) {
      give_up();
      continue;
    }
    Tracee* const tracee = stop();
    if (tracee == nullptr) continue;
    const ProcessCode code(caller);
    const auto address = map_near(*tracee, mapping, Trampolines::size_for(sites.size()));
    if (!address) {
      unpatchable.add(caller, mapping);
      give_up();
      continue;
    }
    Trampolines trampolines(*address, clock_function_of(caller), ticks_per_nanosecond(use));
    std::vector<std::string> jumps;
    jumps.reserve(sites.size());
    for (const TscSite& site : sites)
      jumps.push_back(trampolines.add(address_of(site), site.code));
    code.write(*address, trampolines.code());
    for (std::size_t i = 0; i < sites.size(); ++i)
      code.write(address_of(sites[i]), jumps[i]);
  }
}

}  // namespace supervisor

asm(R"(
  .pushsection .rodata
  .irp name, begin, read, end
  .globl squall_tsc_\name
  .hidden squall_tsc_\name
  .endr
squall_tsc_begin:
.Lclock_function:
  .quad 0
.Lticks_per_nanosecond:
  .quad 0
  # As rdtsc, it changes only rax and rdx.
squall_tsc_read:
  pushfq
  .irp register, rcx, r8, r9, r10, r11
  push %\register
  .endr
  call *.Lclock_function(%rip)
  mulq .Lticks_per_nanosecond(%rip)
  shr $32, %rax
  mov %edx, %edx
  .irp register, r11, r10, r9, r8, rcx
  pop %\register
  .endr
  popfq
  ret
squall_tsc_end:
  .popsection
)");
#else
void supervisor::replace_tsc_reads(const Caller& /*caller*/, std::span<const Mapping> /*mappings*/,
                                   ClockUse /*use*/, Unmodelled& /*unmodelled*/,
                                   const std::function<Tracee*()>& /*stop*/) {}
#endif
