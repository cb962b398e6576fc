// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/code/elf_file.h"

#include <algorithm>
#include <cstddef>
#include <cstring>

#include <elf.h>

namespace supervisor {
namespace {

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

std::vector<Elf64_Shdr> sections_of(std::string_view elf, std::uint16_t machine) {
  const auto header = value_at<Elf64_Ehdr>(elf, 0);
  std::vector<Elf64_Shdr> sections;
  if (!elf.starts_with(ELFMAG) || header.e_machine != machine) return sections;
  for (unsigned index = 0; index < header.e_shnum; ++index)
    sections.push_back(value_at<Elf64_Shdr>(elf, header.e_shoff + index * sizeof(Elf64_Shdr)));
  return sections;
}

}  // namespace

std::vector<std::string_view> code_sections_of(std::string_view elf, std::uint16_t machine) {
  std::vector<std::string_view> code;
  for (const Elf64_Shdr& section : sections_of(elf, machine)) {
    if (section.sh_type == SHT_PROGBITS && (section.sh_flags & SHF_EXECINSTR) != 0)
      code.push_back(part_of(elf, section.sh_offset, section.sh_size));
  }
  return code;
}

// The LSB describes .eh_frame. Compilers give each address as 4 bytes relative to its
// own place; an entry in another encoding leads outside the code.
std::vector<std::string_view> functions_of(std::string_view elf, std::uint16_t machine) {
  const std::vector<Elf64_Shdr> sections = sections_of(elf, machine);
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

}  // namespace supervisor
