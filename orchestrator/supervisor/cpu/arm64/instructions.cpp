// SPDX-License-Identifier: Apache-2.0
// The encodings are those of the Arm Architecture Reference Manual, part C6.
#include "orchestrator/supervisor/cpu/arm64/instructions.h"

#include <algorithm>
#include <cstring>

#include "orchestrator/supervisor/code/process_code.h"
#include "raft/assert.h"

namespace supervisor::arm64 {
namespace {

constexpr Word kRegisterBits = 0x1f;
constexpr Word kLinkRegister = 30;

// mrs x0, ...
constexpr Word kReadFrequency = 0xd53be000;            // cntfrq_el0
constexpr Word kReadCounter = 0xd53be040;              // cntvct_el0
constexpr Word kReadSynchronizedCounter = 0xd53be0c0;  // cntvctss_el0

constexpr Word kBarrier = 0xd5033fdf;     // isb
constexpr Word kReturn = 0xd65f03c0;      // ret
constexpr Word kLandingPad = 0xd503245f;  // bti c
constexpr Word kBranch = 0x14000000;      // b
constexpr Word kCall = 0x94000000;        // bl

Word branch(Word opcode, std::uint64_t from, std::uint64_t to) {
  constexpr Word kOffsetBits = 0x03ffffff;
  return opcode | (static_cast<Word>((to - from) >> 2) & kOffsetBits);
}

// The offset that an adr or a literal load at `at` names.
std::optional<std::int64_t> data_named_by(Word instruction, std::size_t at) {
  const bool is_literal_load = (instruction & 0x3b000000) == 0x18000000;
  const bool is_adr = (instruction & 0x9f000000) == 0x10000000;
  if (!is_literal_load && !is_adr) return std::nullopt;
  const std::int32_t words = static_cast<std::int32_t>(instruction << 8) >> 13;
  return static_cast<std::int64_t>(at) + std::int64_t{words} * 4;
}

bool is_data(std::string_view code, std::size_t word) {
  constexpr std::size_t kReach = 1 << 20;
  constexpr std::int64_t kMaxLoadBytes = 16;
  const std::size_t end = std::min(code.size(), word + kReach);
  for (std::size_t at = word - std::min(word, kReach); at < end; at += sizeof(Word)) {
    const std::optional<std::int64_t> named = data_named_by(word_at(code, at), at);
    if (!named) continue;
    const std::int64_t distance = static_cast<std::int64_t>(word) - *named;
    if (distance >= 0 && distance < kMaxLoadBytes) return true;
  }
  return false;
}

std::string load_frequency(Word target, Word hertz) {
  return bytes_of(0xd2800000 | (hertz & 0xffff) << 5 | target) +  // movz
         bytes_of(0xf2a00000 | (hertz >> 16) << 5 | target);      // movk, lsl #16
}

// It leaves the 128 bytes below sp alone, since Go keeps its frame pointer there.
std::string load_time(Word target, std::uint64_t at, std::uint64_t reader) {
  constexpr Word kSave = 0xa9b77be0;              // stp x0, x30, [sp, #-144]!
  constexpr Word kRestore = 0xa8c97be0;           // ldp x0, x30, [sp], #144
  constexpr Word kReplaceSavedX0 = 0xf90003e0;    // str x0, [sp]
  constexpr Word kReplaceSavedLink = 0xf90007e0;  // str x0, [sp, #8]
  constexpr Word kMoveX0 = 0xaa0003e0;            // mov x0, x0
  const Word deliver = target == 0               ? kReplaceSavedX0
                       : target == kLinkRegister ? kReplaceSavedLink
                                                 : kMoveX0 | target;
  return bytes_of(kSave) + bytes_of(branch(kCall, at + sizeof(Word), reader)) + bytes_of(deliver) +
         bytes_of(kRestore);
}

}  // namespace

Word word_at(std::string_view code, std::size_t offset) {
  Word word = 0;
  if (offset + sizeof word <= code.size()) std::memcpy(&word, &code[offset], sizeof word);
  return word;
}

std::optional<std::size_t> find_syscall(std::string_view code) {
  for (std::size_t at = 0; at < code.size(); at += sizeof(Word)) {
    if (word_at(code, at) == kSyscall) return at;
  }
  return std::nullopt;
}

std::string function_jump(std::uint64_t from, std::uint64_t to) {
  return bytes_of(kLandingPad) + bytes_of(branch(kBranch, from + sizeof(Word), to));
}

// stxr and stxp, of any size and ordering. casp differs from stxp in bit 31.
bool is_store_exclusive(Word instruction) {
  return (instruction & 0x3fe00000) == 0x08000000 || (instruction & 0xbfe00000) == 0x88200000;
}

std::optional<unsigned> base_of_atomic(Word instruction) {
  if ((instruction & 0x3f200c00) != 0x38200000) return std::nullopt;
  return instruction >> 5 & kRegisterBits;
}

std::vector<std::size_t> counter_reads_in(std::string_view section,
                                          std::span<const std::string_view> functions) {
  std::vector<std::size_t> reads;
  for (std::size_t at = 0; at < section.size(); at += sizeof(Word)) {
    const Word opcode = word_at(section, at) & ~kRegisterBits;
    if (opcode != kReadCounter && opcode != kReadSynchronizedCounter && opcode != kReadFrequency)
      continue;
    const bool is_in_function =
        std::ranges::any_of(functions, [word = &section[at]](std::string_view one) {
          return one.data() <= word && word < one.data() + one.size();
        });
    const bool follows_barrier = at > 0 && word_at(section, at - sizeof(Word)) == kBarrier;
    const bool precedes_return = word_at(section, at + sizeof(Word)) == kReturn;
    // Code that an adr names, such as a small function, still shows by its neighbours.
    const bool is_code = follows_barrier ||
                         (word_at(section, at) == kReadCounter && precedes_return) ||
                         ((is_in_function || precedes_return) && !is_data(section, at));
    if (is_code) reads.push_back(at);
  }
  return reads;
}

cpu::Trampolines trampolines_for(std::span<const cpu::CounterSite> sites,
                                 const cpu::CounterPatch& patch, std::string reader,
                                 std::uint32_t hertz) {
  RAFT_ASSERT(reader.size() % sizeof(Word) == 0);
  cpu::Trampolines all{std::move(reader), {}};
  const auto end = [&] { return patch.address + all.code.size(); };
  for (const cpu::CounterSite& site : sites) {
    const std::uint64_t origin = patch.file_address + site.offset;
    const Word read = word_at(site.code, 0);
    const Word target = read & kRegisterBits;
    all.jumps.push_back(bytes_of(branch(kBranch, origin, end())));
    all.code += read - target == kReadFrequency ? load_frequency(target, hertz)
                                                : load_time(target, end(), patch.address);
    all.code += bytes_of(branch(kBranch, end(), origin + sizeof(Word)));
  }
  return all;
}

// A function with a frame saves its return address at the bottom of it. A faked call first pushes
// the link register of the function that it interrupts.
std::optional<cpu::Position> caller_of(const cpu::GoFrame& frame, const cpu::ReadWord& read_word) {
  constexpr std::uint64_t kPushedBytes = 16;
  cpu::Position at = frame.at;
  if (frame.is_interrupted) {
    at.link = read_word(at.sp).value_or(0);
    at.sp += kPushedBytes;
  }
  const std::uint64_t pc = frame.bytes == 0 ? at.link : read_word(at.sp).value_or(0);
  return pc == 0 ? std::nullopt : std::optional(cpu::Position{at.sp + frame.bytes, pc});
}

}  // namespace supervisor::arm64
