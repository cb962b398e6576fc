// SPDX-License-Identifier: Apache-2.0
// Syscalls and registers on arm64. Three things differ from x86-64 (Linux, arch/arm64/kernel):
//
// - x0 has both the first argument and the result. Only the kernel has a copy of the argument.
// - do_signal() prepares a restart before a tracer sees the thread. Its pc is then at the svc
// again.
// - In a syscall stop, x7 shows the direction, and the kernel ignores a change of it.
#include <algorithm>

#include <asm/hwcap.h>
#include <elf.h>
#include <linux/audit.h>
#include <seccomp.h>
#include <sys/syscall.h>
#include <sys/user.h>

#include "orchestrator/supervisor/call.h"
#include "orchestrator/supervisor/cpu/arm64/instructions.h"
#include "orchestrator/supervisor/cpu/arm64/native.h"
#include "orchestrator/supervisor/cpu/regsets.h"

namespace supervisor::cpu {
namespace {

// The start of the register set NT_ARM_SVE.
struct SveHeader {
  std::uint32_t size = 0;  // of the whole set
  std::array<std::uint32_t, 3> rest{};
};

bool has_sve(pid_t thread, SveHeader& header) {
  iovec part{&header, sizeof header};
  return ::ptrace(PTRACE_GETREGSET, thread, NT_ARM_SVE, &part) == 0;
}

}  // namespace

bool is_supported() {
  return true;
}

// glibc and musl call set_tid_address just where they call arch_prctl on x86-64.
int syscall_number(const char* name) {
  if (name == std::string_view(kProgramStartSyscall)) return SYS_set_tid_address;
  if (name == std::string_view(kVdsoSyscall)) return kUnusedSyscall;
  return ::seccomp_syscall_resolve_name(name);
}

std::uint64_t syscall_instruction_bytes() {
  return sizeof arm64::kSyscall;
}

std::optional<std::size_t> find_syscall_instruction(std::string_view code) {
  return arm64::find_syscall(code);
}

Registers read_registers(pid_t thread) {
  Native r{};
  exchange_regset(PTRACE_GETREGSET, thread, NT_PRSTATUS, &r.user, sizeof r.user);
  exchange_regset(PTRACE_GETREGSET, thread, NT_ARM_SYSTEM_CALL, &r.syscall, sizeof r.syscall);
  return pack(r);
}

void write_registers(pid_t thread, const Registers& registers) {
  const auto r = unpack<Native>(registers);
  exchange_regset(PTRACE_SETREGSET, thread, NT_PRSTATUS, &r.user, sizeof r.user);
  exchange_regset(PTRACE_SETREGSET, thread, NT_ARM_SYSTEM_CALL, &r.syscall, sizeof r.syscall);
}

std::string read_vector_registers(pid_t thread) {
  SveHeader header;
  const bool is_sve = has_sve(thread, header);
  std::string bytes(is_sve ? header.size : sizeof(user_fpsimd_struct), '\0');
  exchange_regset(PTRACE_GETREGSET, thread, is_sve ? NT_ARM_SVE : NT_PRFPREG, bytes.data(),
                  bytes.size());
  return bytes;
}

// A syscall keeps the registers of Neon, and clears what SVE has beyond them.
void restore_vector_registers(pid_t thread, const std::string& bytes) {
  if (bytes.size() > sizeof(SveHeader) + sizeof(user_fpsimd_struct))
    exchange_regset(PTRACE_SETREGSET, thread, NT_ARM_SVE, bytes.data(), bytes.size());
}

Position position_in(const Registers& registers) {
  const user_regs_struct r = unpack<Native>(registers).user;
  return {r.sp, r.pc, r.regs[30]};
}

void set_stack_pointer(Registers& registers, std::uint64_t sp) {
  auto r = unpack<Native>(registers);
  r.user.sp = sp;
  registers = pack(r);
}

seccomp_data call_in(const Registers& registers) {
  const user_regs_struct r = unpack<Native>(registers).user;
  return {static_cast<int>(r.regs[8]),
          AUDIT_ARCH_AARCH64,
          r.pc,
          {r.regs[0], r.regs[1], r.regs[2], r.regs[3], r.regs[4], r.regs[5]}};
}

Registers outside_call(Registers registers) {
  auto r = unpack<Native>(registers);
  r.syscall = kNoSyscall;
  return pack(r);
}

Registers before_call(Registers registers, const seccomp_data& call) {
  auto r = unpack<Native>(outside_call(registers));
  r.user.pc = call.instruction_pointer - sizeof arm64::kSyscall;
  r.user.regs[8] = static_cast<unsigned>(call.nr);
  std::ranges::copy(call.args, std::begin(r.user.regs));
  return pack(r);
}

// The kernel looks at only 32 bits of a result, so an address could pass for a request to restart.
Registers after_call(Registers registers, const seccomp_data& call, std::int64_t result) {
  auto r = unpack<Native>(registers);
  r.user.pc = call.instruction_pointer;
  r.user.regs[0] = static_cast<std::uint64_t>(result);
  r.syscall = asks_for_restart(result) ? call.nr : kNoSyscall;
  return pack(r);
}

std::int64_t result_in(const Registers& registers) {
  return static_cast<std::int64_t>(unpack<Native>(registers).user.regs[0]);
}

bool is_entering_syscall(const Caller& caller, const Registers& registers) {
  return caller.load<arm64::Word>(position_in(registers).pc) == arm64::kSyscall;
}

std::uint64_t pc_in_stopped_call(const seccomp_data& call) {
  return call.instruction_pointer - sizeof arm64::kSyscall;
}

// Apart from atomic operations, all that an instruction does to memory passes through a register.
std::optional<Step> next_step(const Registers& registers, std::string_view code) {
  const arm64::Word next = arm64::word_at(code, 0);
  if (next == 0 || arm64::is_store_exclusive(next)) return std::nullopt;
  constexpr std::uint64_t kConditionFlags = 0xf0000000;
  constexpr unsigned kStackPointer = 31;
  user_regs_struct r = unpack<Native>(registers).user;
  r.pstate &= kConditionFlags;
  Step step{hash_of(r), std::nullopt, next == arm64::kSyscall};
  if (const std::optional<unsigned> base = arm64::base_of_atomic(next))
    step.operand = *base == kStackPointer ? r.sp : r.regs[*base];
  return step;
}

// Each exec draws new keys for pointer authentication, which would show in return addresses.
// Without keys those instructions do nothing. The request fails where the processor lacks them.
void prepare_program(pid_t thread) {
  constexpr unsigned kEnabledKeys = 0x40a;  // NT_ARM_PAC_ENABLED_KEYS
  long none = 0;
  iovec part{&none, sizeof none};
  ::ptrace(PTRACE_SETREGSET, thread, kEnabledKeys, &part);
}

// The results of rndr and pacga, and the tags of MTE, are random. The id registers would show them.
std::uint64_t visible_features(std::uint64_t type, std::uint64_t value) {
  if (type == AT_HWCAP) return value & ~std::uint64_t{HWCAP_CPUID | HWCAP_PACA | HWCAP_PACG};
  return type == AT_HWCAP2 ? value & ~std::uint64_t{HWCAP2_RNG | HWCAP2_MTE} : value;
}

// The library has none here.
void hide_random_instructions(const Caller& /*caller*/, std::string_view /*libstdcxx*/) {}

std::optional<Position> caller_of(const GoFrame& frame, const ReadWord& read_word) {
  return arm64::caller_of(frame, read_word);
}

}  // namespace supervisor::cpu
