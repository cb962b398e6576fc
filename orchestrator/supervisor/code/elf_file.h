// SPDX-License-Identifier: Apache-2.0
// Where an ELF file has its code. The results are parts of `elf`, and a file of another machine
// than `machine` (EM_X86_64, ...) has none.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace supervisor {

std::vector<std::string_view> code_sections_of(std::string_view elf, std::uint16_t machine);
// Those of the unwind table. Unlike a section, they have no data between their instructions.
std::vector<std::string_view> functions_of(std::string_view elf, std::uint16_t machine);

}  // namespace supervisor
