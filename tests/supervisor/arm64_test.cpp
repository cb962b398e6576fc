// SPDX-License-Identifier: Apache-2.0
// What squall knows of arm64's code, on any processor. The words are from GNU as.
#include <map>

#include <gmock/gmock.h>

#include "orchestrator/supervisor/code/process_code.h"
#include "orchestrator/supervisor/cpu/arm64/instructions.h"

namespace supervisor::arm64 {
namespace {

using testing::ElementsAre;
using Words = std::vector<Word>;

constexpr Word kNop = 0xd503201f;
constexpr Word kRet = 0xd65f03c0;
constexpr Word kIsb = 0xd5033fdf;
constexpr Word kCounterToX3 = 0xd53be043;

std::string code_of(const Words& words) {
  std::string code;
  for (const Word word : words)
    code += bytes_of(word);
  return code;
}

TEST(Arm64, a_syscall_is_a_whole_word) {
  EXPECT_EQ(find_syscall(code_of({0x00010000, 0x0000d400, kSyscall})), 8U);
  EXPECT_EQ(find_syscall(code_of({kNop}) + "\x01"), std::nullopt);
}

TEST(Arm64, a_jump_has_a_landing_pad_and_goes_either_way) {
  EXPECT_EQ(function_jump(0x1000, 0x1104), code_of({0xd503245f, 0x14000040}));
  EXPECT_EQ(function_jump(0x1000, 0x0ffc), code_of({0xd503245f, 0x17fffffe}));
}

TEST(Arm64, tells_the_stores_that_a_single_step_would_fail) {
  for (const Word store :
       {0xc801fc62U /* stlxr */, 0x08017c62U /* stxrb */, 0xc8211062U /* stxp */})
    EXPECT_TRUE(is_store_exclusive(store)) << store;
  for (const Word other :
       {0x4860fc82U /* caspal */, 0x48207c82U /* casp */, 0xc8e0fc41U /* casal */,
        0xc85ffc20U /* ldaxr */, 0xc89ffc20U /* stlr */})
    EXPECT_FALSE(is_store_exclusive(other)) << other;
  EXPECT_EQ(base_of_atomic(0xb82100bf), 5U);            // stadd w1, [x5]
  EXPECT_EQ(base_of_atomic(0xf8626820), std::nullopt);  // ldr x0, [x1, x2]
}

TEST(Arm64, a_word_among_data_is_no_read_of_the_counter) {
  const std::string code =
      code_of({kCounterToX3, 1, kRet, kIsb, kCounterToX3, 3, 4, 5, 0xd53be000, kRet});
  EXPECT_THAT(counter_reads_in(code, {{code}}), ElementsAre(0, 16, 32));
  EXPECT_THAT(counter_reads_in(code, {}), ElementsAre(16, 32));
  for (const Word names_it : {0x58000040U /* ldr x0, .+8 */, 0x5c000040U /* ldr d0, .+8 */,
                              0x10000040U /* adr x0, .+8 */}) {
    const std::string pool = code_of({names_it, kRet, 7, kCounterToX3, kRet});
    EXPECT_THAT(counter_reads_in(pool, {{pool}}), testing::IsEmpty()) << names_it;
  }
}

TEST(Arm64, a_trampoline_fills_the_register_and_returns_behind_its_site) {
  const cpu::CounterSite sites[] = {{0x100, code_of({kCounterToX3})},
                                    {0x104, code_of({0xd53be003})}};
  const cpu::Trampolines made =
      arm64::trampolines_for(sites, {0x1000, 0x2000}, code_of({kRet}), 1'000'000'000);
  EXPECT_THAT(made.jumps, ElementsAre(code_of({0x17fffbc1}), code_of({0x17fffbc5})));
  EXPECT_EQ(made.code, code_of({kRet, 0xa9b77be0, 0x97fffffe, 0xaa0003e3, 0xa8c97be0, 0x1400043c,
                                0xd2994003, 0xf2a77343, 0x1400043a}));
}

TEST(Arm64, a_leaf_of_go_has_its_caller_in_the_link_register) {
  const auto caller = [](const cpu::GoFrame& frame) {
    const std::map<std::uint64_t, std::uint64_t> stack{{800, 11}, {816, 22}};
    const auto at =
        arm64::caller_of(frame, [&stack](std::uint64_t address) { return stack.at(address); });
    return at ? std::pair(at->sp, at->pc) : std::pair<std::uint64_t, std::uint64_t>();
  };
  using testing::Pair;
  EXPECT_THAT(caller({{800, 1, 33}, 48}), Pair(848, 11));
  EXPECT_THAT(caller({{800, 1, 33}, 0}), Pair(800, 33));
  EXPECT_THAT(caller({{800, 1}, 0}), Pair(0, 0));
  EXPECT_THAT(caller({{800, 1}, 0, true}), Pair(816, 11));
  EXPECT_THAT(caller({{800, 1}, 48, true}), Pair(864, 22));
}

}  // namespace
}  // namespace supervisor::arm64
