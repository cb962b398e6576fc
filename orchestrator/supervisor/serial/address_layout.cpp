// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/address_layout.h"

#include <algorithm>
#include <sstream>
#include <vector>

#include <elf.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include "orchestrator/supervisor/time/vdso.h"

namespace supervisor {
namespace {

constexpr std::uint64_t kVdsoRoomBytes = 64 << 10;  // Linux 6.1 takes 24 KiB, and 6.13 takes 32

// All types from AT_RSEQ_FEATURE_SIZE (27) to AT_HWCAP4 (30) came with Linux 6.3 or later.
bool is_known_to_every_kernel(std::uint64_t type) {
  constexpr std::uint64_t kMinSignalStackSize = 51;  // AT_MINSIGSTKSZ
  return type <= AT_HWCAP2 || type == AT_EXECFN || type == AT_SYSINFO_EHDR ||
         type == kMinSignalStackSize;
}

// The vDSO and its data pages.
std::optional<Mapping> vdso_area(const std::string& maps) {
  std::optional<Mapping> area;
  std::istringstream lines(maps);
  for (std::string line; std::getline(lines, line);) {
    if (!line.ends_with(" [vdso]") && !line.contains(" [vvar")) continue;
    const Mapping part = parse_mapping(line);
    if (!area) area = part;
    area->to = part.to;
  }
  return area;
}

// The random bytes and the strings are above the vector, and stay where they are.
std::uint64_t trim_initial_stack(const Caller& caller, std::uint64_t stack) {
  const std::uint64_t end = auxiliary_value(caller, AT_RANDOM);
  if (end <= stack) return stack;
  std::vector<std::uint64_t> words((end - stack) / sizeof(std::uint64_t));
  const std::size_t bytes = words.size() * sizeof(std::uint64_t);
  if (!caller.read(stack, words.data(), bytes)) return stack;
  const std::size_t freed = trim_auxiliary_vector(words);
  return caller.write(stack, words.data(), bytes) ? stack + freed * sizeof(std::uint64_t) : stack;
}

// Later mappings go below the vDSO, so it gets the same room everywhere. Its code has a syscall
// instruction, since it falls back on the kernel.
void pad_vdso(Tracee& tracee, const Caller& caller) {
  const std::optional<Mapping> area = vdso_area(caller.text_of("maps"));
  const std::uint64_t code_at = auxiliary_value(caller, AT_SYSINFO_EHDR);
  if (!area || area->to - area->from >= kVdsoRoomBytes || code_at < area->from) return;
  std::string code(area->to - code_at, '\0');
  if (!caller.read(code_at, code.data(), code.size())) return;
  const std::optional<std::size_t> instruction = cpu::find_syscall_instruction(code);
  if (!instruction) return;
  tracee.call_from(code_at + *instruction);
  const std::uint64_t from = area->to - kVdsoRoomBytes;
  tracee.call(SYS_mmap, {from, area->from - from, PROT_NONE,
                         MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, ~0ULL, 0});
}

std::uint64_t in_whole_pages(std::uint64_t bytes) {
  return (bytes + page_bytes() - 1) / page_bytes() * page_bytes();
}

}  // namespace

std::size_t trim_auxiliary_vector(std::span<std::uint64_t> words) {
  // argc, then the arguments and the variables, each with a null at its end.
  if (words.empty() || words[0] + 2 >= words.size()) return 0;
  const auto variables = words.begin() + static_cast<std::ptrdiff_t>(words[0] + 2);
  const auto last_null = std::find(variables, words.end(), 0);
  if (last_null == words.end()) return 0;
  std::size_t freed = 0;
  for (auto entry = last_null + 1; words.end() - entry >= 2 && *entry != AT_NULL; entry += 2) {
    entry[1] = cpu::visible_features(entry[0], entry[1]);
    if (is_known_to_every_kernel(*entry)) continue;
    std::copy_backward(words.begin(), entry, entry + 2);
    freed += 2;
  }
  std::ranges::fill(words.first(freed), 0);
  return freed;
}

std::optional<std::uint64_t> highest_gap(const std::string& maps, std::uint64_t size) {
  std::optional<std::uint64_t> address;
  std::optional<std::uint64_t> gap;  // where it begins
  std::istringstream lines(maps);
  for (std::string line; std::getline(lines, line);) {
    const Mapping next = parse_mapping(line);
    if (gap && next.from - *gap >= size) address = next.from - size;
    if (line.ends_with(" [vdso]")) return address;
    gap = next.to;
  }
  return std::nullopt;
}

void exec_in_fixed_layout(Tracee& tracee, const seccomp_data& call) {
  if (const std::int64_t result = tracee.call(call.nr, arguments_of(call)); result != 0)
    return tracee.finish(result);
  cpu::Registers entry = tracee.registers();
  const Caller caller(tracee.tid());
  pad_vdso(tracee, caller);
  cpu::prepare_program(tracee.tid());
  cpu::set_stack_pointer(entry, trim_initial_stack(caller, cpu::position_in(entry).sp));
  tracee.set_registers(entry);
}

std::optional<std::uint64_t> fixed_address_for(const Caller& caller, const Arguments& arguments) {
  constexpr std::uint64_t kPlainFlags = MAP_PRIVATE | MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE |
                                        MAP_STACK | MAP_DENYWRITE | MAP_POPULATE;
  constexpr std::uint64_t kMaxBytes = std::uint64_t{1} << 47;
  const auto [hint, size, protection, flags, file, offset] = arguments;
  const bool is_shared_memory = (flags & MAP_SHARED) != 0 && (flags & MAP_ANONYMOUS) != 0;
  const bool is_plain = hint == 0 && (flags & ~kPlainFlags) == 0 && !is_shared_memory;
  if (!is_plain || size < kHugePageBytes || size > kMaxBytes) return std::nullopt;
  return highest_gap(caller.text_of("maps"), in_whole_pages(size));
}

// The whole mmap would be trapped again, perhaps while a new thread makes its first call. So this
// maps one page, and lets it grow.
std::int64_t map_at(Tracee& tracee, const Arguments& arguments, std::uint64_t address) {
  const auto [hint, size, protection, flags, file, offset] = arguments;
  std::int64_t result =
      tracee.call(SYS_mmap, {address, page_bytes(), protection, flags | MAP_FIXED, file, offset});
  if (result >= 0) {
    result = tracee.call(SYS_mremap, {address, page_bytes(), size, 0});
    if (result < 0) tracee.call(SYS_munmap, {address, page_bytes()});
  }
  return result;
}

}  // namespace supervisor
