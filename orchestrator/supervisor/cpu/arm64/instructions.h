// SPDX-License-Identifier: Apache-2.0
// The few A64 instructions that squall reads and writes. Pure, so every processor builds and tests
// it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/supervisor/cpu/cpu.h"

namespace supervisor::arm64 {

using Word = std::uint32_t;

inline constexpr Word kSyscall = 0xd4000001;  // svc #0
inline constexpr std::uint64_t kJumpReach = 1 << 27;

// 0 beyond the end, which is no instruction.
Word word_at(std::string_view code, std::size_t offset);
std::optional<std::size_t> find_syscall(std::string_view code);
// The caller may have used an indirect branch, so it begins with a landing pad.
std::string function_jump(std::uint64_t from, std::uint64_t to);

// A single step clears the monitor, so such a store would fail for ever.
bool is_store_exclusive(Word instruction);
// For an atomic operation such as stadd: the number of its address register, with 31 for sp.
std::optional<unsigned> base_of_atomic(Word instruction);

// The offsets of the reads of the counter or its frequency in a section of code. That may have
// data too. So a word counts only if no instruction loads it, and it is within one of the
// `functions`, after an isb, or before a ret. The functions are parts of the section.
std::vector<std::size_t> counter_reads_in(std::string_view section,
                                          std::span<const std::string_view> functions);

// `reader` is the code that returns the counter in x0, and changes nothing else but x30.
cpu::Trampolines trampolines_for(std::span<const cpu::CounterSite> sites,
                                 const cpu::CounterPatch& patch, std::string reader,
                                 std::uint32_t hertz);

// By the rules of Go's runtime for processors with a link register.
std::optional<cpu::Position> caller_of(const cpu::GoFrame& frame, const cpu::ReadWord& read_word);

}  // namespace supervisor::arm64
