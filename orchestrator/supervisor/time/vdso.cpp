// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/time/vdso.h"

#include <array>
#include <bit>
#include <cstring>
#include <map>
#include <string>
#include <string_view>

#include <elf.h>
#include <sys/auxv.h>

#include "orchestrator/supervisor/code/tsc_sites.h"

#ifdef __x86_64__
extern "C" const char squall_vdso_begin[], squall_vdso_now[], squall_vdso_clock_gettime[],
    squall_vdso_gettimeofday[], squall_vdso_time[], squall_vdso_getcpu[], squall_vdso_getrandom[],
    squall_vdso_go_ticks[], squall_vdso_go_syscall[], squall_vdso_end[];
#endif

namespace supervisor {

std::uint64_t auxiliary_value(const Caller& caller, std::uint64_t type) {
  const std::string bytes = caller.text_of("auxv");
  for (std::size_t at = 0; at + sizeof(Elf64_auxv_t) <= bytes.size(); at += sizeof(Elf64_auxv_t)) {
    std::array<std::uint64_t, 2> entry{};
    std::memcpy(entry.data(), &bytes[at], sizeof entry);
    if (entry[0] == type) return entry[1];
  }
  return 0;
}

#ifdef __x86_64__
namespace {

std::uint64_t offset_in_code(const char* label) {
  return reinterpret_cast<std::uintptr_t>(label) -
         reinterpret_cast<std::uintptr_t>(squall_vdso_begin);
}

// All processes have the same vDSO, so that of this one tells the offsets.
struct VdsoLayout {
  std::uint64_t room = 0;  // its section header table, which no loader reads
  std::map<std::string, std::uint64_t, std::less<>> functions;
};

VdsoLayout read_vdso_layout() {
  const auto* image = std::bit_cast<const char*>(::getauxval(AT_SYSINFO_EHDR));
  if (image == nullptr) throw PatchRefused("the kernel gives its processes no vDSO");
  const auto* header = reinterpret_cast<const Elf64_Ehdr*>(image);
  if (header->e_shnum * sizeof(Elf64_Shdr) < offset_in_code(squall_vdso_end))
    throw PatchRefused("the vDSO of this kernel has no room for squall's clock");
  const std::span sections(reinterpret_cast<const Elf64_Shdr*>(image + header->e_shoff),
                           header->e_shnum);
  VdsoLayout layout{header->e_shoff, {}};
  for (const Elf64_Shdr& section : sections) {
    if (section.sh_type != SHT_DYNSYM) continue;
    const char* names = image + sections[section.sh_link].sh_offset;
    const std::span symbols(reinterpret_cast<const Elf64_Sym*>(image + section.sh_offset),
                            section.sh_size / sizeof(Elf64_Sym));
    for (const Elf64_Sym& symbol : symbols)
      layout.functions[names + symbol.st_name] = symbol.st_value;
  }
  return layout;
}

// The kernel leaves a word free at the top of the stack, above the name of the program.
std::uint64_t top_word_of_stack(const Caller& caller) {
  const std::uint64_t name = auxiliary_value(caller, AT_EXECFN);
  const std::optional<std::string> text = caller.read_path(name);
  if (!text) throw Unreachable("read the name of a program");
  return name + text->size() + 1;
}

// Go before 1.22 seeds each thread's random numbers with the instruction rdtsc. Its code has no
// unwind table for replace_tsc_reads(), but its runtime is at the start of it. Returns whether it
// is Go.
bool replace_go_ticks(const ProcessCode& code, std::uint64_t replacement) {
  // shl $32, %rdx; add %rdx, %rax; mov %rax, 8(%rsp); ret
  constexpr std::string_view kEndOfTicks = "\x48\xc1\xe2\x20\x48\x01\xd0\x48\x89\x44\x24\x08\xc3";
  // movabs $replacement, %rax; jmp *%rax
  return code.replace("", kEndOfTicks, "\x48\xb8" + bytes_of(replacement) + "\xff\xe0");
}

// Half of a Go server's syscalls are plain ones (clock_page.h). Since Go 1.19 all come from one
// function, whose moves of the arguments leave room for a call.
void replace_go_syscall(const ProcessCode& code, std::uint64_t replacement) {
  // mov %rsi, %r10; mov %rdi, %rdx; mov %rcx, %rsi; mov %rbx, %rdi; syscall; cmp $-4095, %rax
  constexpr std::string_view kSyscall6 =
      "\x49\x89\xf2\x48\x89\xfa\x48\x89\xce\x48\x89\xdf\x0f\x05\x48\x3d\x01\xf0\xff\xff";
  // movabs $replacement, %rdx; call *%rdx
  code.replace("", kSyscall6, "\x48\xba" + bytes_of(replacement) + "\xff\xd2");
}

const VdsoLayout& vdso_layout() {
  static const VdsoLayout kLayout = read_vdso_layout();
  return kLayout;
}

}  // namespace

std::uint64_t clock_function_of(const Caller& caller) {
  return auxiliary_value(caller, AT_SYSINFO_EHDR) + vdso_layout().room +
         offset_in_code(squall_vdso_now);
}

std::optional<Runtime> patch_vdso(const Caller& caller, ClockUse use) {
  const VdsoLayout& layout = vdso_layout();
  const std::uint64_t base = auxiliary_value(caller, AT_SYSINFO_EHDR);
  const std::uint64_t room = base + layout.room;
  // A section header table begins with zeros.
  const std::optional<std::uint64_t> first_word = caller.load<std::uint64_t>(room);
  if (!first_word) throw Unreachable("read the vDSO of a process");
  if (*first_word != 0) return std::nullopt;

  const ProcessCode code(caller);
  std::string bytes(squall_vdso_begin, offset_in_code(squall_vdso_end));
  code.write(room, bytes.replace(0, sizeof room, bytes_of(top_word_of_stack(caller))));
  const auto redirect = [&](std::string_view name, const char* label) {
    const auto function = layout.functions.find(name);
    if (function == layout.functions.end()) return;
    const std::uint64_t way = layout.room + offset_in_code(label) - function->second - kJumpBytes;
    code.write(base + function->second, "\xe9" + bytes_of(static_cast<std::uint32_t>(way)));
  };
  redirect("__vdso_clock_gettime", squall_vdso_clock_gettime);
  redirect("__vdso_gettimeofday", squall_vdso_gettimeofday);
  redirect("__vdso_time", squall_vdso_time);
  if (use == ClockUse::real_time) return Runtime::other;
  redirect("__vdso_getcpu", squall_vdso_getcpu);
  redirect("__vdso_getrandom", squall_vdso_getrandom);
  if (!replace_go_ticks(code, room + offset_in_code(squall_vdso_go_ticks))) return Runtime::other;
  replace_go_syscall(code, room + offset_in_code(squall_vdso_go_syscall));
  return Runtime::go;
}
#else
std::optional<Runtime> patch_vdso(const Caller& /*caller*/, ClockUse /*use*/) {
  throw PatchRefused("that needs x86-64");
}
#endif

}  // namespace supervisor
