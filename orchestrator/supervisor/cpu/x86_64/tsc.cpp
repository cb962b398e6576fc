// SPDX-License-Identifier: Apache-2.0
// Replaces rdtsc and rdtscp. Their bytes also occur within other instructions and in data, so it
// decodes the functions that the unwind table lists. Each is shorter than a jump, and so the next
// instructions move with it.
#include <algorithm>
#include <cmath>
#include <set>
#include <thread>

#include <elf.h>

#include "orchestrator/supervisor/code/elf_file.h"
#include "orchestrator/supervisor/code/process_code.h"
#include "orchestrator/supervisor/cpu/cpu.h"
#include "orchestrator/supervisor/cpu/x86_64/instruction.h"
#include "orchestrator/supervisor/time/clock_page.h"

extern "C" const char squall_tsc_begin[], squall_tsc_read[], squall_tsc_end[];

namespace supervisor::cpu {
namespace {

using Kind = Instruction::Kind;

// memchr is much faster than a search for two bytes, and these last ones are the rarer.
bool has_bytes_of_tsc_read(std::string_view code) {
  for (const std::string_view bytes : {"\x0f\x31", "\x0f\x01\xf9"}) {
    for (std::size_t at = bytes.size() - 1; (at = code.find(bytes.back(), at)) != code.npos; ++at) {
      if (code.substr(0, at + 1).ends_with(bytes)) return true;
    }
  }
  return false;
}

// Appends those of one function. Returns false if one cannot be moved.
bool add_sites(std::string_view function, std::uint64_t offset, std::vector<CounterSite>& sites) {
  std::vector<std::pair<std::size_t, Instruction>> instructions;
  std::set<std::int64_t> targets;
  for (std::size_t at = 0; at < function.size();) {
    const std::optional<Instruction> one = decode_instruction(function.substr(at));
    if (!one) return true;  // hand-written code may have data here
    instructions.emplace_back(at, *one);
    at += one->size;
    if (one->target) targets.insert(static_cast<std::int64_t>(at) + *one->target);
  }
  for (auto next = instructions.begin(); next != instructions.end();) {
    const auto [begin, first] = *next++;
    if (first.kind != Kind::rdtsc && first.kind != Kind::rdtscp) continue;
    std::size_t size = first.size;
    for (bool falls_through = true; size < kJumpBytes; ++next) {
      if (next == instructions.end() || !falls_through) return false;
      const auto& [at, moved] = *next;
      if (moved.kind == Kind::branch || moved.kind == Kind::syscall ||
          targets.contains(static_cast<std::int64_t>(at)))
        return false;
      falls_through = moved.kind != Kind::ret;
      size += moved.size;
    }
    sites.push_back({offset + begin, std::string(function.substr(begin, size))});
  }
  return true;
}

// Fixed point, with 32 fractional bits. A program may know the machine's frequency from the CPU.
std::uint64_t ticks_per_nanosecond(bool is_in_virtual_time) {
  constexpr int kPlaces = 32;
  if (is_in_virtual_time) return std::uint64_t{1} << kPlaces;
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
class TrampolineWriter {
 public:
  TrampolineWriter(std::uint64_t address, std::uint64_t clock_function, std::uint64_t rate)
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
      // NOLINTNEXTLINE(clang-analyzer-security.PointerSub): both label one block of assembly
      const auto read_offset = static_cast<std::uint64_t>(squall_tsc_read - squall_tsc_begin);
      code_ += transfer('\xe8', end(), address_ + read_offset);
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

}  // namespace

std::string_view counter_name() {
  return "rdtsc";
}

std::uint64_t jump_reach() {
  return std::uint64_t{1} << 31;
}

std::optional<std::vector<CounterSite>> find_counter_sites(std::string_view elf) {
  std::vector<CounterSite> sites;
  for (const std::string_view function : functions_of(elf, EM_X86_64)) {
    if (has_bytes_of_tsc_read(function) &&
        !add_sites(function, static_cast<std::uint64_t>(function.data() - elf.data()), sites))
      return std::nullopt;
  }
  return sites;
}

Trampolines trampolines_for(std::span<const CounterSite> sites, const CounterPatch& patch) {
  TrampolineWriter writer(patch.address, patch.clock_function,
                          ticks_per_nanosecond(patch.is_in_virtual_time));
  std::vector<std::string> jumps;
  jumps.reserve(sites.size());
  for (const CounterSite& site : sites)
    jumps.push_back(writer.add(patch.file_address + site.offset, site.code));
  return {writer.code(), std::move(jumps)};
}

}  // namespace supervisor::cpu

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
