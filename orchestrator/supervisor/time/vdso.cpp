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

#include "orchestrator/supervisor/cpu/cpu.h"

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

namespace {

// All processes have the same vDSO, so that of this one tells the offsets.
struct VdsoLayout {
  std::uint64_t room = 0;  // from its section header table on, which no loader reads
  std::map<std::string, std::uint64_t, std::less<>> functions;
};

VdsoLayout read_vdso_layout() {
  const auto* image = std::bit_cast<const char*>(::getauxval(AT_SYSINFO_EHDR));
  if (image == nullptr) throw PatchRefused("the kernel gives its processes no vDSO");
  const auto* header = reinterpret_cast<const Elf64_Ehdr*>(image);
  const std::uint64_t end_of_file = header->e_shoff + header->e_shnum * sizeof(Elf64_Shdr);
  const std::uint64_t end_of_page = (end_of_file + page_bytes() - 1) / page_bytes() * page_bytes();
  if (end_of_page - header->e_shoff < cpu::vdso_code().bytes.size())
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

// After a failed first exec, a process may still share squall's memory, and with it squall's vDSO.
bool has_memory_of_squall(const Caller& caller) {
  const std::uint64_t at = ::getauxval(AT_RANDOM);
  std::uint64_t own = 0;
  std::memcpy(&own, std::bit_cast<const void*>(at), sizeof own);
  return caller.load<std::uint64_t>(at) == own;
}

const VdsoLayout& vdso_layout() {
  static const VdsoLayout kLayout = read_vdso_layout();
  return kLayout;
}

}  // namespace

std::uint64_t clock_function_of(const Caller& caller) {
  return auxiliary_value(caller, AT_SYSINFO_EHDR) + vdso_layout().room +
         cpu::vdso_code().clock_function;
}

std::optional<Runtime> patch_vdso(const Caller& caller, ClockUse use) {
  if (use == ClockUse::virtual_time && has_memory_of_squall(caller)) return std::nullopt;
  const VdsoLayout& layout = vdso_layout();
  const std::uint64_t base = auxiliary_value(caller, AT_SYSINFO_EHDR);
  const std::uint64_t room = base + layout.room;
  // A section header table begins with zeros.
  const std::optional<std::uint64_t> first_word = caller.load<std::uint64_t>(room);
  if (!first_word) throw Unreachable("read the vDSO of a process");
  if (*first_word != 0) return std::nullopt;

  const ProcessCode code(caller);
  std::string bytes(cpu::vdso_code().bytes);
  code.write(room, bytes.replace(0, sizeof room, bytes_of(top_word_of_stack(caller))));
  for (const auto& [name, offset, is_for_virtual_time] : cpu::vdso_code().functions) {
    const auto function = layout.functions.find(name);
    if (function == layout.functions.end() || (is_for_virtual_time && use == ClockUse::real_time))
      continue;
    code.write(base + function->second, cpu::function_jump(base + function->second, room + offset));
  }
  const bool is_go = use == ClockUse::virtual_time && cpu::patch_go_runtime(code, room);
  return is_go ? Runtime::go : Runtime::other;
}

}  // namespace supervisor
