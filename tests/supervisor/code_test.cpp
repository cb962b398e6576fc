// SPDX-License-Identifier: Apache-2.0
// The instruction decoder, on real code, and the search for rdtsc.
#include <fstream>
#include <sstream>

#include <dlfcn.h>
#include <elf.h>
#include <gmock/gmock.h>

#include "orchestrator/supervisor/code/elf_file.h"
#include "orchestrator/supervisor/code/process_code.h"
#include "orchestrator/supervisor/cpu/cpu.h"
#include "orchestrator/supervisor/cpu/x86_64/instruction.h"

#ifdef __x86_64__
asm(R"(
  .text
  .cfi_startproc
  and $0x0f, %eax       # these two have the bytes of rdtsc between them
  xor %edx, %edx
  rdtsc
  mov %eax, %ecx
  mov 0x12345678(%rip), %edx
  ret
  .cfi_endproc
  .byte 0x0f, 0x31, 0x90, 0x90, 0x90, 0x90  # data
)");

namespace supervisor {
namespace {

using namespace std::string_view_literals;

std::string bytes_of_file(const char* path) {
  std::stringstream bytes;
  bytes << std::ifstream(path, std::ios::binary).rdbuf();
  return bytes.str();
}

// A wrong length would derail the rest of a function. The C library has AVX2 and AVX-512 code.
TEST(Instruction, each_function_of_the_c_library_decodes_to_its_end) {
  Dl_info library{};
  ASSERT_NE(::dladdr(::dlsym(RTLD_DEFAULT, "gnu_get_libc_version"), &library), 0);
  const std::string elf = bytes_of_file(library.dli_fname);
  const std::vector<std::string_view> functions = functions_of(elf, EM_X86_64);
  ASSERT_GT(functions.size(), 1000U);
  std::size_t derailed = 0;
  for (std::string_view code : functions) {
    while (const std::optional<Instruction> one = decode_instruction(code))
      code.remove_prefix(one->size);
    if (!code.empty()) ++derailed;
  }
  // The entry of the signal trampoline begins one byte early.
  EXPECT_LE(derailed, 1U);
}

TEST(Instruction, tells_operands_and_targets) {
  const Instruction load =
      decode_instruction("\x64\x4b\x8b\x44\xac\xf8"sv).value();  // %fs:-8(%r12,%r13,4)
  const Instruction::Memory memory = load.memory.value();
  EXPECT_EQ(std::tuple(load.size, memory.segment, memory.base, memory.index, memory.scale,
                       memory.displacement),
            std::tuple(6U, 0x64, 12, 13, 4U, -8));
  EXPECT_EQ(decode_instruction("\x0f\x85\xfa\xff\xff\xff"sv).value().target, -6);
  EXPECT_EQ(decode_instruction("\x0f\x01\xf9"sv).value().kind, Instruction::Kind::rdtscp);
  EXPECT_FALSE(decode_instruction("\x48\xb8\x01\x02"sv));
}

TEST(TscSites, are_instructions_and_not_bytes) {
  const std::vector<cpu::CounterSite> sites =
      cpu::find_counter_sites(bytes_of_file("/proc/self/exe")).value();
  const auto with_code = [](const auto& matcher) {
    return testing::Field(&cpu::CounterSite::code, matcher);
  };
  EXPECT_THAT(sites, testing::Contains(with_code("\x0f\x31\x89\xc1\x8b\x15\x78\x56\x34\x12")));
  EXPECT_THAT(sites, testing::Not(testing::Contains(
                         with_code(testing::ContainsRegex("^\x0f\x31(\xd2|\x90\x90)")))));
}

TEST(TscSites, a_truncated_file_has_none) {
  const std::string elf = bytes_of_file("/proc/self/exe");
  for (const std::size_t size :
       {std::size_t{0}, std::size_t{40}, std::size_t{4096}, elf.size() / 2})
    EXPECT_THAT(functions_of(std::string_view(elf).substr(0, size), EM_X86_64), testing::IsEmpty());
}

TEST(FreeAddress, is_in_a_gap_that_a_jump_reaches) {
  const Mapping code{0x7000'0000'0000, 0x7000'0000'1000, 0, 2, "/lib.so"};
  const auto among = [&](const std::string& below, const std::string& above = "") {
    return free_address_near(below + "700000000000-700000001000 r-xp 0 0:1 2 /lib.so\n" + above +
                                 "710000000000-710000001000 rw-p 0 0:0 0 [stack]\n",
                             code, 5000, cpu::jump_reach());
  };
  const std::string far_below = "600000000000-700000000000 ---p 0 0:0 0\n";
  EXPECT_EQ(among(""), 0x6fff'f000'0000);
  EXPECT_EQ(among("6fffe8000000-700000000000 ---p 0 0:0 0\n"), 0x6fff'e7ff'e000);
  EXPECT_EQ(among(far_below, "700000002000-700000005000 ---p 0 0:0 0\n"), 0x7000'0000'5000);
  EXPECT_EQ(among(far_below, "700000001000-700080000000 ---p 0 0:0 0\n"), std::nullopt);
}

}  // namespace
}  // namespace supervisor
#endif
