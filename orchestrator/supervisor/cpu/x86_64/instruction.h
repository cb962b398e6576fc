// SPDX-License-Identifier: Apache-2.0
// Decodes the length and the shape of an x86-64 instruction, as far as squall needs them to move or
// follow one.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace supervisor {

inline constexpr std::size_t kJumpBytes = 5;

struct Instruction {
  static constexpr std::size_t kMaxBytes = 15;
  static constexpr int kNoRegister = -1;
  static constexpr int kNextInstruction = 16;  // as a base register

  // segment + base + index * scale + displacement, with the registers in their encoding's order.
  struct Memory {
    std::uint8_t segment = 0;  // its prefix, if that is of FS or GS
    int base = kNoRegister;
    int index = kNoRegister;
    unsigned scale = 1;
    std::int32_t displacement = 0;
    std::size_t displacement_at = 0;  // within the instruction
  };
  enum class Kind : std::uint8_t {
    plain,
    branch,  // a jump or call, to `target` if it is direct
    ret,
    syscall,  // or any interrupt
    pushf,
    rdtsc,
    rdtscp,
  };

  std::size_t size = 0;
  Kind kind = Kind::plain;
  std::optional<std::int64_t> target{};  // from the end of the instruction
  std::optional<Memory> memory{};
};

// Nothing if the bytes do not begin with a whole instruction.
std::optional<Instruction> decode_instruction(std::string_view code);

}  // namespace supervisor
