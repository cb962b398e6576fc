// SPDX-License-Identifier: Apache-2.0
// The code that replaces the vDSO's functions and the reads of the counter. It is data here, and
// runs in another process. A write through /proc/PID/mem also flushes the instruction cache.
#include <elf.h>

#include "orchestrator/supervisor/code/elf_file.h"
#include "orchestrator/supervisor/cpu/arm64/instructions.h"
#include "orchestrator/supervisor/cpu/arm64/native.h"
#include "orchestrator/supervisor/syscall_table.h"
#include "orchestrator/supervisor/time/vdso.h"

extern "C" const char squall_vdso_begin[], squall_vdso_now[], squall_vdso_clock_gettime[],
    squall_vdso_gettimeofday[], squall_vdso_getrandom[], squall_vdso_end[], squall_counter_begin[],
    squall_counter_end[];

namespace supervisor::cpu {
namespace {

static_assert(kFilterBypass == 0x537175616c6c2121 && static_cast<int>(VdsoRequest::yield) == 1 &&
              kUnusedSyscall == 244);

std::uint64_t offset_in_code(const char* label) {
  return reinterpret_cast<std::uintptr_t>(label) -
         reinterpret_cast<std::uintptr_t>(squall_vdso_begin);
}

}  // namespace

const VdsoCode& vdso_code() {
  static const VdsoCode kCode{
      {squall_vdso_begin, offset_in_code(squall_vdso_end)},
      offset_in_code(squall_vdso_now),
      {{"__kernel_clock_gettime", offset_in_code(squall_vdso_clock_gettime)},
       {"__kernel_gettimeofday", offset_in_code(squall_vdso_gettimeofday)},
       {"__kernel_getrandom", offset_in_code(squall_vdso_getrandom), true}}};
  return kCode;
}

std::string function_jump(std::uint64_t from, std::uint64_t to) {
  return arm64::function_jump(from, to);
}

// Its ticks come from the vDSO here, so it needs no patch.
bool patch_go_runtime(const ProcessCode& code, std::uint64_t /*vdso_code_at*/) {
  // In runtime.usleep: udiv x3, x3, x4; str x3, [sp, #8]; mul x4, x4, x3; sub x5, x5, x4
  constexpr std::array<arm64::Word, 4> kSplitOfMicroseconds{0x9ac40863, 0xf90007e3, 0x9b037c84,
                                                            0xcb0400a5};
  return !code.addresses_of("", bytes_of(kSplitOfMicroseconds)).empty();
}

std::string_view counter_name() {
  return "cntvct_el0";
}

std::uint64_t jump_reach() {
  return arm64::kJumpReach;
}

// Assembly, such as OpenSSL's, is often in no unwind table.
std::optional<std::vector<CounterSite>> find_counter_sites(std::string_view elf) {
  std::vector<CounterSite> sites;
  const std::vector<std::string_view> functions = functions_of(elf, EM_AARCH64);
  for (const std::string_view section : code_sections_of(elf, EM_AARCH64)) {
    for (const std::size_t at : arm64::counter_reads_in(section, functions)) {
      sites.push_back({static_cast<std::uint64_t>(&section[at] - elf.data()),
                       std::string(section.substr(at, sizeof(arm64::Word)))});
    }
  }
  return sites;
}

Trampolines trampolines_for(std::span<const CounterSite> sites, const CounterPatch& patch) {
  constexpr std::uint64_t kGigahertz = 1'000'000'000;
  std::uint64_t hertz = kGigahertz;
  if (!patch.is_in_virtual_time) asm("mrs %0, cntfrq_el0" : "=r"(hertz));
  constexpr int kPlaces = 32;
  const std::string parameters =
      bytes_of(patch.clock_function) + bytes_of((hertz << kPlaces) / kGigahertz);
  std::string reader(squall_counter_begin, squall_counter_end);
  reader.replace(reader.size() - parameters.size(), parameters.size(), parameters);
  return arm64::trampolines_for(sites, patch, std::move(reader), static_cast<std::uint32_t>(hertz));
}

}  // namespace supervisor::cpu

asm(R"(
  .pushsection .rodata
  .irp name, vdso_begin, vdso_now, vdso_clock_gettime, vdso_gettimeofday, vdso_getrandom, vdso_end
  .globl squall_\name
  .hidden squall_\name
  .endr
  .globl squall_counter_begin, squall_counter_end
  .hidden squall_counter_begin, squall_counter_end
  .set .Lfrom_vdso, 244

  // The address of a word of the process, in which it keeps the address of the page.
  .balign 8
squall_vdso_begin:
.Lslot:
  .quad 0
.Lbillion:
  .quad 1000000000
.Lbypass:
  .quad 0x537175616c6c2121

  // Returns the monotonic time in x9 and the offset of the wall clock in x10. Changes x8 to x15.
squall_vdso_now:
.Lnow:
  hint #34                      // bti c
  stp x0, x1, [sp, #-64]!
  stp x2, x3, [sp, #16]
  stp x4, x5, [sp, #32]
  ldr x11, .Lslot
  ldr x12, [x11]
  cbnz x12, .Lhas_page
  mov x0, #0
  mov x8, #.Lfrom_vdso
  svc #0
  mov x4, x0                    // mmap(0, 4096, read and write, shared, descriptor, 0)
  mov x0, #0
  mov x1, #4096
  mov x2, #3
  mov x3, #1
  mov x5, #0
  mov x8, #222
  svc #0
  mov x12, x0
  str x12, [x11]
  mov x0, x4                    // close(descriptor)
  mov x8, #57
  svc #0
.Lhas_page:
  ldr x13, [x12, #8]
  cbnz x13, .Lreal_time
  ldp x9, x10, [x12, #16]
  ldp x13, x14, [x12, #40]
  add x9, x9, x14
  str x9, [x12, #16]
  cmp x9, x13
  b.le .Lreturn
  mov x0, #1
  mov x8, #.Lfrom_vdso
  svc #0
  b .Lhas_page
.Lreal_time:
  ldar x15, [x12]
  mov x0, #1                    // clock_gettime(CLOCK_MONOTONIC), past the filter
  add x1, sp, #48
  ldr x5, .Lbypass
  mov x8, #113
  svc #0
  mov x5, #0
  ldp x13, x14, [sp, #48]
  ldr x9, .Lbillion
  madd x13, x13, x9, x14
  ldr x14, [x12, #32]
  sub x13, x13, x14
  ldr x14, [x12, #8]
  mul x9, x13, x14
  smulh x13, x13, x14
  extr x13, x13, x9, #20
  ldp x9, x10, [x12, #16]
  add x9, x9, x13
  dmb ishld
  ldr x13, [x12]
  tbnz x15, #0, .Lreal_time
  cmp x13, x15
  b.ne .Lreal_time
.Lreturn:
  ldp x4, x5, [sp, #32]
  ldp x2, x3, [sp, #16]
  ldp x0, x1, [sp], #64
  ret

squall_vdso_clock_gettime:
  cmp w0, #11
  b.hi .Lother_clock
  mov w9, #0xbf3                // the wall clocks, and those of MONOTONIC and BOOTTIME
  lsr w9, w9, w0
  tbz w9, #0, .Lother_clock
  mov x16, x30
  bl .Lnow
  mov x30, x16
  mov w11, #0x921               // REALTIME, REALTIME_COARSE, REALTIME_ALARM, TAI
  lsr w11, w11, w0
  tbz w11, #0, 1f
  add x9, x9, x10
1:
  ldr x11, .Lbillion
  udiv x10, x9, x11
  msub x9, x10, x11, x9
  stp x10, x9, [x1]
  mov x0, #0
  ret
.Lother_clock:
  mov x8, #113
  svc #0
  ret

squall_vdso_gettimeofday:
  cbz x1, 1f
  str xzr, [x1]
1:
  cbz x0, 2f
  mov x16, x30
  bl .Lnow
  mov x30, x16
  add x9, x9, x10
  ldr x11, .Lbillion
  udiv x10, x9, x11
  msub x9, x10, x11, x9
  mov x11, #1000
  udiv x9, x9, x11
  stp x10, x9, [x0]
2:
  mov x0, #0
  ret

  // A runtime first queries the parameters, with a state size of -1. After ENOSYS it makes the
  // syscall itself. A preloaded driver has queried before the patch, so it keeps calling this.
squall_vdso_getrandom:
  cmn x4, #1
  b.eq 1f
  mov x8, #278
  svc #0
  ret
1:
  mov x0, #-38
  ret
squall_vdso_end:

  // Returns the counter in x0. It ends with its parameters.
  .balign 8
squall_counter_begin:
  stp x8, x9, [sp, #-80]!
  stp x10, x11, [sp, #16]
  stp x12, x13, [sp, #32]
  stp x14, x15, [sp, #48]
  mrs x8, nzcv
  stp x8, x30, [sp, #64]
  ldr x8, .Lclock_function
  blr x8
  ldr x10, .Lticks_per_nanosecond
  mul x0, x9, x10
  umulh x9, x9, x10
  extr x0, x9, x0, #32
  ldp x8, x30, [sp, #64]
  msr nzcv, x8
  ldp x14, x15, [sp, #48]
  ldp x12, x13, [sp, #32]
  ldp x10, x11, [sp, #16]
  ldp x8, x9, [sp], #80
  ret
  .balign 8
.Lclock_function:
  .quad 0
.Lticks_per_nanosecond:         // with 32 fractional bits
  .quad 0
squall_counter_end:
  .popsection
)");
