// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/code/tsc_sites.h"

#include <algorithm>
#include <cstring>
#include <set>

#include <elf.h>

#include "orchestrator/supervisor/code/instruction.h"

namespace supervisor {
namespace {

using Kind = Instruction::Kind;

std::string_view part_of(std::string_view bytes, std::uint64_t offset, std::uint64_t size) {
  return offset <= bytes.size() ? bytes.substr(offset, size) : std::string_view();
}

// Zeros beyond the end.
template <class Value>
Value value_at(std::string_view bytes, std::uint64_t offset) {
  Value value{};
  const std::string_view part = part_of(bytes, offset, sizeof value);
  if (part.size() == sizeof value) std::memcpy(&value, part.data(), sizeof value);
  return value;
}

std::vector<Elf64_Shdr> sections_of(std::string_view elf) {
  const auto header = value_at<Elf64_Ehdr>(elf, 0);
  std::vector<Elf64_Shdr> sections;
  if (!elf.starts_with(ELFMAG) || header.e_machine != EM_X86_64) return sections;
  for (unsigned index = 0; index < header.e_shnum; ++index)
    sections.push_back(value_at<Elf64_Shdr>(elf, header.e_shoff + index * sizeof(Elf64_Shdr)));
  return sections;
}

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
bool add_sites(std::string_view function, std::uint64_t offset, std::vector<TscSite>& sites) {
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

}  // namespace

// The LSB describes .eh_frame. Compilers for x86-64 give each address as 4 bytes relative to its
// own place; an entry in another encoding leads outside the code.
std::vector<std::string_view> functions_of(std::string_view elf) {
  const std::vector<Elf64_Shdr> sections = sections_of(elf);
  const std::size_t names = value_at<Elf64_Ehdr>(elf, 0).e_shstrndx;
  std::vector<std::string_view> functions;
  if (names >= sections.size()) return functions;
  const auto table = std::ranges::find_if(sections, [&](const Elf64_Shdr& section) {
    constexpr std::string_view kName(".eh_frame\0", 10);
    return part_of(elf, sections[names].sh_offset + section.sh_name, kName.size()) == kName;
  });
  if (table == sections.end()) return functions;
  struct Entry {
    std::uint32_t length;  // of the rest
    std::uint32_t common;  // 0 in an entry that describes no function
    std::int32_t begin;
    std::uint32_t size;
  };
  const std::string_view entries = part_of(elf, table->sh_offset, table->sh_size);
  for (std::uint64_t at = 0; at < entries.size();) {
    const auto entry = value_at<Entry>(entries, at);
    const std::uint64_t address =
        table->sh_addr + at + offsetof(Entry, begin) + static_cast<std::uint64_t>(entry.begin);
    const auto code = std::ranges::find_if(sections, [&](const Elf64_Shdr& section) {
      return (section.sh_flags & SHF_EXECINSTR) != 0 && address >= section.sh_addr &&
             address + entry.size <= section.sh_addr + section.sh_size;
    });
    if (entry.common != 0 && code != sections.end())
      functions.push_back(part_of(elf, code->sh_offset + address - code->sh_addr, entry.size));
    at += sizeof entry.length + entry.length;
  }
  return functions;
}

std::optional<std::vector<TscSite>> find_tsc_sites(std::string_view elf) {
  std::vector<TscSite> sites;
  for (const std::string_view function : functions_of(elf)) {
    if (has_bytes_of_tsc_read(function) &&
        !add_sites(function, static_cast<std::uint64_t>(function.data() - elf.data()), sites))
      return std::nullopt;
  }
  return sites;
}

}  // namespace supervisor
