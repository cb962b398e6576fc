// SPDX-License-Identifier: Apache-2.0
// The functions that replace those of the vDSO. They are data here, and run in another process on
// whatever stack the caller has. So they are written in assembly, and refer to nothing outside.
#include <cstddef>

#include <cpuid.h>

#include "orchestrator/supervisor/cpu/cpu.h"
#include "orchestrator/supervisor/cpu/x86_64/instruction.h"
#include "orchestrator/supervisor/syscall_table.h"
#include "orchestrator/supervisor/time/vdso.h"

extern "C" const char squall_vdso_begin[], squall_vdso_now[], squall_vdso_clock_gettime[],
    squall_vdso_gettimeofday[], squall_vdso_time[], squall_vdso_getcpu[], squall_vdso_getrandom[],
    squall_vdso_go_ticks[], squall_vdso_go_syscall[], squall_vdso_end[];

namespace supervisor::cpu {
namespace {

static_assert(offsetof(ClockData, free_calls) == 56 && offsetof(ClockData, free_until) == 64 &&
              offsetof(ClockData, plain_sockets) == 72 && sizeof(PlainSockets) == 256 / 8 &&
              kPlainCallCost == Nanos(5000));
static_assert(kFilterBypass == 0x537175616c6c2121 && static_cast<int>(VdsoRequest::yield) == 1);

std::uint64_t offset_in_code(const char* label) {
  return reinterpret_cast<std::uintptr_t>(label) -
         reinterpret_cast<std::uintptr_t>(squall_vdso_begin);
}

// Go before 1.22 seeds each thread's random numbers with the instruction rdtsc. Its code has no
// unwind table for find_counter_sites(), but its runtime is at the start of it. Returns whether it
// is Go.
bool replace_go_ticks(const ProcessCode& code, std::uint64_t replacement) {
  // shl $32, %rdx; add %rdx, %rax; mov %rax, 8(%rsp); ret
  constexpr std::string_view kEndOfTicks = "\x48\xc1\xe2\x20\x48\x01\xd0\x48\x89\x44\x24\x08\xc3";
  // movabs $replacement, %rax; jmp *%rax
  return code.replace("", kEndOfTicks, "\x48\xb8" + bytes_of(replacement) + "\xff\xe0");
}

// Half of a Go server's syscalls are plain ones (clock_page.h). Since Go 1.19 all come from one
// function, whose moves of the arguments leave room for a call.
void replace_go_syscall(const ProcessCode& code, std::uint64_t replacement) {
  // mov %rsi, %r10; mov %rdi, %rdx; mov %rcx, %rsi; mov %rbx, %rdi; syscall; cmp $-4095, %rax
  constexpr std::string_view kSyscall6 =
      "\x49\x89\xf2\x48\x89\xfa\x48\x89\xce\x48\x89\xdf\x0f\x05\x48\x3d\x01\xf0\xff\xff";
  // movabs $replacement, %rdx; call *%rdx
  code.replace("", kSyscall6, "\x48\xba" + bytes_of(replacement) + "\xff\xd2");
}

}  // namespace

const VdsoCode& vdso_code() {
  static const VdsoCode kCode{{squall_vdso_begin, offset_in_code(squall_vdso_end)},
                              offset_in_code(squall_vdso_now),
                              {{"__vdso_clock_gettime", offset_in_code(squall_vdso_clock_gettime)},
                               {"__vdso_gettimeofday", offset_in_code(squall_vdso_gettimeofday)},
                               {"__vdso_time", offset_in_code(squall_vdso_time)},
                               {"__vdso_getcpu", offset_in_code(squall_vdso_getcpu), true},
                               {"__vdso_getrandom", offset_in_code(squall_vdso_getrandom), true}}};
  return kCode;
}

std::string function_jump(std::uint64_t from, std::uint64_t to) {
  return "\xe9" + bytes_of(static_cast<std::uint32_t>(to - from - kJumpBytes));
}

bool patch_go_runtime(const ProcessCode& code, std::uint64_t vdso_code_at) {
  if (!replace_go_ticks(code, vdso_code_at + offset_in_code(squall_vdso_go_ticks))) return false;
  replace_go_syscall(code, vdso_code_at + offset_in_code(squall_vdso_go_syscall));
  return true;
}

void prepare_program(pid_t /*thread*/) {}

// Programs ask cpuid.
std::uint64_t visible_features(std::uint64_t /*type*/, std::uint64_t value) {
  return value;
}

// The library uses rdseed if it recognizes the first word of the vendor's name.
void hide_random_instructions(const Caller& caller, std::string_view libstdcxx) {
  unsigned vendor = 0;
  __get_cpuid_max(0, &vendor);
  ProcessCode(caller).replace(libstdcxx, bytes_of(vendor), "None");
}

}  // namespace supervisor::cpu

asm(R"(
  .pushsection .rodata
  .irp name, begin, now, clock_gettime, gettimeofday, time, getcpu, getrandom, end
  .globl squall_vdso_\name
  .hidden squall_vdso_\name
  .endr
  .globl squall_vdso_go_ticks, squall_vdso_go_syscall
  .hidden squall_vdso_go_ticks, squall_vdso_go_syscall
  .set .Lfrom_vdso, 184

  # The address of a word of the process, in which it keeps the address of the page.
squall_vdso_begin:
.Lslot:
  .quad 0

  # Returns the monotonic time in rax and the offset of the wall clock in r8. Keeps rdi and rsi.
squall_vdso_now:
.Lnow:
  push %rbx
  push %rdi
  push %rsi
  mov .Lslot(%rip), %rbx
  mov (%rbx), %rbx
  test %rbx, %rbx
  jnz .Lhas_page
  xor %edi, %edi
  mov $.Lfrom_vdso, %eax
  syscall
  mov %rax, %r8                 # mmap(0, 4096, read and write, shared, descriptor, 0)
  mov $4096, %esi
  mov $3, %edx
  mov $1, %r10d
  xor %r9d, %r9d
  mov $9, %eax
  syscall
  mov %rax, %rbx
  mov .Lslot(%rip), %rax
  mov %rbx, (%rax)
  mov %r8, %rdi                 # close(descriptor)
  mov $3, %eax
  syscall
.Lhas_page:
  cmpq $0, 8(%rbx)
  jne .Lreal_time
  mov 16(%rbx), %rax
  add 48(%rbx), %rax
  mov %rax, 16(%rbx)
  mov 24(%rbx), %r8
  cmp 40(%rbx), %rax
  jle .Lreturn
  mov $1, %edi
  mov $.Lfrom_vdso, %eax
  syscall
  jmp .Lhas_page
.Lreal_time:
  mov (%rbx), %r10
  sub $16, %rsp                 # clock_gettime(CLOCK_MONOTONIC), past the filter
  mov $1, %edi
  mov %rsp, %rsi
  movabs $0x537175616c6c2121, %r9
  mov $228, %eax
  syscall
  xor %r9d, %r9d
  pop %rax
  pop %rdx
  imul $1000000000, %rax
  add %rdx, %rax
  sub 32(%rbx), %rax
  imulq 8(%rbx)
  shrd $20, %rdx, %rax
  add 16(%rbx), %rax
  mov 24(%rbx), %r8
  test $1, %r10b
  jnz .Lreal_time
  cmp (%rbx), %r10
  jne .Lreal_time
.Lreturn:
  pop %rsi
  pop %rdi
  pop %rbx
  ret

  # These two return seconds in rax and nanoseconds in rdx.
.Lwall:
  call .Lnow
  add %r8, %rax
.Lsplit:
  xor %edx, %edx
  mov $1000000000, %ecx
  div %rcx
  ret

squall_vdso_clock_gettime:
  cmp $11, %edi
  ja .Lother_clock
  mov $0x921, %eax              # REALTIME, REALTIME_COARSE, REALTIME_ALARM, TAI
  bt %edi, %eax
  jnc .Lnot_wall
  call .Lwall
  jmp .Lstore
.Lnot_wall:
  mov $0x2d2, %eax              # MONOTONIC with RAW and COARSE, BOOTTIME with ALARM
  bt %edi, %eax
  jnc .Lother_clock
  call .Lnow
  call .Lsplit
.Lstore:
  mov %rax, (%rsi)
  mov %rdx, 8(%rsi)
  xor %eax, %eax
  ret
.Lother_clock:
  mov $228, %eax
  syscall
  ret

squall_vdso_gettimeofday:
  test %rsi, %rsi
  jz 1f
  movq $0, (%rsi)
1:
  test %rdi, %rdi
  jz 2f
  call .Lwall
  mov %rax, (%rdi)
  mov %edx, %eax
  xor %edx, %edx
  mov $1000, %ecx
  div %ecx
  mov %rax, 8(%rdi)
2:
  xor %eax, %eax
  ret

squall_vdso_time:
  call .Lwall
  test %rdi, %rdi
  jz 1f
  mov %rax, (%rdi)
1:
  ret

squall_vdso_getcpu:
  test %rdi, %rdi
  jz 1f
  movl $0, (%rdi)
1:
  test %rsi, %rsi
  jz 2f
  movl $0, (%rsi)
2:
  xor %eax, %eax
  ret

  # A runtime first queries the parameters, with a state size of -1. After ENOSYS it makes the
  # syscall itself. A preloaded driver has queried before the patch, so it keeps calling this.
squall_vdso_getrandom:
  mov $-38, %rax
  cmp $-1, %r8
  je 1f
  mov $318, %eax
  syscall
1:
  ret

  # The end of runtime.cputicks, which returns its result on the stack.
squall_vdso_go_ticks:
  call .Lnow
  mov %rax, 8(%rsp)
  ret

  # The start of Go's Syscall6. It moves the arguments, and lets a plain call bypass the filter.
squall_vdso_go_syscall:
  mov %rsi, %r10
  mov %rdi, %rdx
  mov %rcx, %rsi
  mov %rbx, %rdi
  cmp $1, %rax                  # read and write
  jbe 1f
  cmp $20, %rax                 # writev
  jne 2f
1:
  mov .Lslot(%rip), %rcx
  mov (%rcx), %rcx
  jrcxz 2f
  cmp $256, %rdi
  jae 2f
  bt %rdi, 72(%rcx)
  jnc 2f
  cmpq $0, 56(%rcx)
  jle 2f
  mov 16(%rcx), %r11
  cmp 64(%rcx), %r11
  jg 2f
  decq 56(%rcx)
  addq $5000, 16(%rcx)
  movabs $0x537175616c6c2121, %r9
  syscall
  xor %r9d, %r9d                # the runtime's own calls would inherit the mark
  addq $2, (%rsp)               # past the caller's syscall instruction
2:
  ret
squall_vdso_end:
  .popsection
)");
