// SPDX-License-Identifier: Apache-2.0
// Syscalls, registers and signals on x86-64. The kernel keeps a call's number in orig_rax, and
// decides on its restart after a tracer has seen the thread.
#include <csignal>

#include <elf.h>
#include <linux/audit.h>
#include <seccomp.h>
#include <sys/user.h>

#include "orchestrator/supervisor/call.h"
#include "orchestrator/supervisor/cpu/regsets.h"
#include "orchestrator/supervisor/cpu/x86_64/instruction.h"

namespace supervisor::cpu {
namespace {

using Native = user_regs_struct;

constexpr std::string_view kSyscallInstruction = "\x0f\x05";

bool is_in_call(const Native& r) {
  return static_cast<std::int64_t>(r.orig_rax) >= 0;
}

std::uint64_t address_of_operand(const Instruction& next, const Native& r) {
  const std::array<std::uint64_t, 17> values{r.rax,
                                             r.rcx,
                                             r.rdx,
                                             r.rbx,
                                             r.rsp,
                                             r.rbp,
                                             r.rsi,
                                             r.rdi,
                                             r.r8,
                                             r.r9,
                                             r.r10,
                                             r.r11,
                                             r.r12,
                                             r.r13,
                                             r.r14,
                                             r.r15,
                                             r.rip + next.size};
  const auto value = [&values](int number) {
    return number == Instruction::kNoRegister ? 0 : values.at(static_cast<std::size_t>(number));
  };
  const Instruction::Memory& memory = next.memory.value();
  const std::uint64_t segment = memory.segment == 0      ? 0
                                : memory.segment == 0x64 ? r.fs_base
                                                         : r.gs_base;
  return segment + value(memory.base) + value(memory.index) * memory.scale +
         static_cast<std::uint64_t>(memory.displacement);
}

// The result of the call is still one of the kernel's own.
void restart_call(pid_t thread, int signal, const IsSpurious& is_spurious) {
  constexpr unsigned kSegmentOf64Bits = 0x33;
  Native r{};
  if (::ptrace(PTRACE_GETREGS, thread, nullptr, &r) != 0 || r.cs != kSegmentOf64Bits ||
      !is_in_call(r))
    return;
  const auto replace_result = [thread](long long result) {
    ::ptrace(PTRACE_POKEUSER, thread, offsetof(Native, rax), result);
  };
  const auto result = static_cast<long long>(r.rax);
  seccomp_data call = call_in(pack(r));
  call.nr = static_cast<int>(r.orig_rax);
  // The timed waits have other codes for their own interruption.
  if (result == -kRestartIfHandlerAsks && is_spurious(call, false))
    replace_result(-kRestartInAnyCase);
  // Only under a tracer does an ignored signal end a wait such as epoll_wait. A pause always does.
  if (result == -EINTR && signal != SIGSTOP && signal != SIGCONT)
    replace_result(-kRestartIfNoHandler);
}

}  // namespace

bool is_supported() {
  return true;
}

int syscall_number(const char* name) {
  return ::seccomp_syscall_resolve_name(name);
}

std::uint64_t syscall_instruction_bytes() {
  return kSyscallInstruction.size();
}

std::optional<std::size_t> find_syscall_instruction(std::string_view code) {
  const std::size_t at = code.find(kSyscallInstruction);
  return at == std::string_view::npos ? std::nullopt : std::optional(at);
}

Registers read_registers(pid_t thread) {
  Registers registers;
  exchange_regset(PTRACE_GETREGSET, thread, NT_PRSTATUS, &registers, sizeof(Native));
  return registers;
}

void write_registers(pid_t thread, const Registers& registers) {
  exchange_regset(PTRACE_SETREGSET, thread, NT_PRSTATUS, &registers, sizeof(Native));
}

std::string read_vector_registers(pid_t thread) {
  constexpr std::size_t kLegacyAndAvxBytes = 832;
  std::string bytes(kLegacyAndAvxBytes, '\0');
  bytes.resize(
      exchange_regset(PTRACE_GETREGSET, thread, NT_X86_XSTATE, bytes.data(), bytes.size()));
  return bytes;
}

// A syscall keeps them.
void restore_vector_registers(pid_t /*thread*/, const std::string& /*bytes*/) {}

Position position_in(const Registers& registers) {
  const auto r = unpack<Native>(registers);
  return {r.rsp, r.rip};
}

void set_stack_pointer(Registers& registers, std::uint64_t sp) {
  auto r = unpack<Native>(registers);
  r.rsp = sp;
  registers = pack(r);
}

seccomp_data call_in(const Registers& registers) {
  const auto r = unpack<Native>(registers);
  return {
      static_cast<int>(r.rax), AUDIT_ARCH_X86_64, r.rip, {r.rdi, r.rsi, r.rdx, r.r10, r.r8, r.r9}};
}

Registers outside_call(Registers registers) {
  auto r = unpack<Native>(registers);
  r.orig_rax = ~0ULL;
  return pack(r);
}

Registers before_call(Registers registers, const seccomp_data& call) {
  auto r = unpack<Native>(outside_call(registers));
  r.rip = call.instruction_pointer - kSyscallInstruction.size();
  r.rax = static_cast<unsigned>(call.nr);
  std::tie(r.rdi, r.rsi, r.rdx, r.r10, r.r8, r.r9) = std::tuple_cat(std::to_array(call.args));
  return pack(r);
}

Registers after_call(Registers registers, const seccomp_data& call, std::int64_t result) {
  auto r = unpack<Native>(registers);
  r.rip = call.instruction_pointer;
  r.rax = static_cast<std::uint64_t>(result);
  return pack(r);
}

std::int64_t result_in(const Registers& registers) {
  return static_cast<std::int64_t>(unpack<Native>(registers).rax);
}

bool is_entering_syscall(const Caller& /*caller*/, const Registers& registers) {
  return is_in_call(unpack<Native>(registers)) && asks_for_restart(result_in(registers));
}

std::uint64_t pc_in_stopped_call(const seccomp_data& call) {
  return call.instruction_pointer;
}

std::optional<Step> next_step(const Registers& registers, std::string_view code) {
  const std::optional<Instruction> next = decode_instruction(code);
  // pushf would save the trap flag, and popf set it again later.
  if (!next || next->kind == Instruction::Kind::pushf) return std::nullopt;
  constexpr std::uint64_t kResumeFlag = 1 << 16;
  auto r = unpack<Native>(registers);
  r.eflags &= ~kResumeFlag;
  r.orig_rax = 0;
  return Step{hash_of(r), next->memory ? std::optional(address_of_operand(*next, r)) : std::nullopt,
              next->kind == Instruction::Kind::syscall};
}

std::optional<int> deliver_signal(pid_t thread, int signal, const IsSpurious& is_spurious) {
  restart_call(thread, signal, is_spurious);
  ::ptrace(PTRACE_CONT, thread, nullptr, long{signal});
  return std::nullopt;
}

// A call pushes its return address.
std::optional<Position> caller_of(const GoFrame& frame, const ReadWord& read_word) {
  const std::uint64_t end = frame.at.sp + frame.bytes;
  const std::optional<std::uint64_t> pc = read_word(end);
  return pc ? std::optional(Position{end + sizeof *pc, *pc}) : std::nullopt;
}

}  // namespace supervisor::cpu
