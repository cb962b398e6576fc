// SPDX-License-Identifier: Apache-2.0
// The encodings are those of the Arm Architecture Reference Manual, part C6.
#include "orchestrator/supervisor/cpu/arm64/instructions.h"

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

bool looks_like_code(std::string_view code, std::size_t at) {
  constexpr std::size_t kWordsToReturn = 3;
  if (at >= sizeof(Word) && word_at(code, at - sizeof(Word)) == kBarrier) return true;
  for (std::size_t later = 1; later <= kWordsToReturn; ++later) {
    if (word_at(code, at + later * sizeof(Word)) == kReturn) return true;
  }
  return false;
}

std::string load_frequency(Word target) {
  constexpr Word kHertz = 1'000'000'000;
  return bytes_of(0xd2800000 | (kHertz & 0xffff) << 5 | target) +  // movz
         bytes_of(0xf2a00000 | (kHertz >> 16) << 5 | target);      // movk, lsl #16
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

std::vector<cpu::CounterSite> counter_sites_in(std::string_view code, std::uint64_t offset,
                                               bool may_have_data) {
  std::vector<cpu::CounterSite> sites;
  for (std::size_t at = 0; at < code.size(); at += sizeof(Word)) {
    const Word opcode = word_at(code, at) & ~kRegisterBits;
    const bool is_read =
        opcode == kReadCounter || opcode == kReadSynchronizedCounter || opcode == kReadFrequency;
    if (is_read && (!may_have_data || looks_like_code(code, at)))
      sites.push_back({offset + at, std::string(code.substr(at, sizeof(Word)))});
  }
  return sites;
}

cpu::Trampolines trampolines_for(std::span<const cpu::CounterSite> sites,
                                 const cpu::CounterPatch& patch, std::string reader) {
  RAFT_ASSERT(reader.size() % sizeof(Word) == 0);
  cpu::Trampolines all{std::move(reader), {}};
  const auto end = [&] { return patch.address + all.code.size(); };
  for (const cpu::CounterSite& site : sites) {
    const std::uint64_t origin = patch.file_address + site.offset;
    const Word read = word_at(site.code, 0);
    const Word target = read & kRegisterBits;
    all.jumps.push_back(bytes_of(branch(kBranch, origin, end())));
    all.code += read - target == kReadFrequency ? load_frequency(target)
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
