// SPDX-License-Identifier: Apache-2.0
// Finds the rdtsc and rdtscp instructions of an ELF file. Their bytes also occur within other
// instructions and in data, so it decodes the functions that the unwind table lists.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace supervisor {

inline constexpr std::size_t kJumpBytes = 5;

// Such an instruction and the next ones, which make room for a jump and can run elsewhere.
struct TscSite {
  std::uint64_t offset = 0;  // in the file
  std::string code;
};

// The functions of the unwind table, as parts of `elf`.
std::vector<std::string_view> functions_of(std::string_view elf);
// Nothing if one of them cannot be moved.
std::optional<std::vector<TscSite>> find_tsc_sites(std::string_view elf);

}  // namespace supervisor
