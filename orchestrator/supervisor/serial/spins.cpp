// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/spins.h"

#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <vector>

#include <sys/syscall.h>

#include "orchestrator/supervisor/code/instruction.h"
#include "orchestrator/supervisor/time/vdso.h"
#include "raft/random.h"

namespace supervisor {
#ifdef __x86_64__
namespace {

using Kind = Instruction::Kind;

// The registers, and the memory that the next instruction uses.
struct State {
  std::uint64_t address = 0;
  std::uint64_t hash = 0;
  friend auto operator<=>(const State&, const State&) = default;
};

std::uint64_t address_of_operand(const Instruction& next, const Registers& r) {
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

// Nothing if the next instruction must not be single-stepped.
std::optional<State> state_of(const Tracee& tracee, const Filter& filter) {
  const Caller caller(tracee.tid());
  Registers registers = tracee.registers();
  std::array<char, Instruction::kMaxBytes> code{};
  const iovec part = remote_part(registers.rip, code.size());
  const std::optional<Instruction> next =
      decode_instruction({code.data(), caller.read({&part, 1}, code.data(), code.size())});
  // pushf would save the trap flag, and popf set it again later.
  if (!next || next->kind == Kind::pushf) return std::nullopt;
  if (next->kind == Kind::syscall && filter.rule_of(call_in(registers, registers.rax)) != nullptr)
    return std::nullopt;
  constexpr std::uint64_t kResumeFlag = 1 << 16;
  registers.eflags &= ~kResumeFlag;
  registers.orig_rax = 0;
  std::uint64_t hash =
      std::hash<std::string_view>()({reinterpret_cast<const char*>(&registers), sizeof registers});
  if (next->memory)
    hash = raft::mix(hash) ^
           caller.load<std::uint64_t>(address_of_operand(*next, registers)).value_or(0);
  return State{registers.rip, hash};
}

// How many of these states the thread takes. Nothing if it leaves their addresses.
std::optional<std::size_t> follow(Tracee& tracee, const Filter& filter,
                                  std::span<const State> states) {
  std::size_t equal = 0;
  for (const State& expected : states) {
    const std::optional<State> state = state_of(tracee, filter);
    if (!state || state->address != expected.address || !tracee.step()) return std::nullopt;
    if (state == expected) ++equal;
  }
  return equal;
}

// One state may recur while a counter in memory or in a vector register goes on.
std::optional<Cycle> confirm_cycle(Tracee& tracee, const Filter& filter,
                                   std::span<const State> cycle) {
  constexpr std::size_t kStatesPerCounted = 10;
  const std::size_t vectors = tracee.vector_state();
  const std::optional<std::size_t> equal = follow(tracee, filter, cycle);
  if (!equal || (cycle.size() - *equal) * kStatesPerCounted > cycle.size()) return std::nullopt;
  if (equal != cycle.size()) return Cycle{cycle.size(), false};
  if (tracee.vector_state() != vectors ||
      !follow(tracee, filter, {cycle.begin(), std::ranges::min_element(cycle)}))
    return std::nullopt;
  return Cycle{cycle.size(), true};
}

}  // namespace

std::optional<Cycle> step_into_cycle(Tracee& tracee, const Filter& filter, std::size_t max_steps) {
  std::vector<State> states;
  std::map<State, std::size_t> places;
  while (states.size() < max_steps) {
    const std::optional<State> state = state_of(tracee, filter);
    if (!state) return std::nullopt;
    if (const auto [place, is_new] = places.try_emplace(*state, states.size()); !is_new)
      return confirm_cycle(tracee, filter, std::span(states).subspan(place->second));
    states.push_back(*state);
    if (!tracee.step()) return std::nullopt;
  }
  return std::nullopt;
}

bool is_entering_syscall(const Tracee& tracee) {
  const Registers registers = tracee.registers();
  const auto result = static_cast<std::int64_t>(registers.rax);
  return static_cast<std::int64_t>(registers.orig_rax) >= 0 && result <= -kRestartIfHandlerAsks &&
         result >= -kRestartIfNoHandler;
}

Registers park(Tracee& tracee, const seccomp_data& last_call) {
  Registers own = tracee.registers();
  own.orig_rax = ~0ULL;
  Registers calling = own;
  calling.rip = last_call.instruction_pointer - kSyscallInstruction.size();
  calling.rax = SYS_tuxcall;
  calling.rdi = static_cast<std::uint64_t>(VdsoRequest::parked);
  tracee.set_registers(calling);
  return own;
}
#else
std::optional<Cycle> step_into_cycle(Tracee& /*tracee*/, const Filter& /*filter*/,
                                     std::size_t /*max_steps*/) {
  return std::nullopt;
}

bool is_entering_syscall(const Tracee& /*tracee*/) {
  return true;
}

Registers park(Tracee& tracee, const seccomp_data& /*last_call*/) {
  return tracee.registers();
}
#endif

}  // namespace supervisor
