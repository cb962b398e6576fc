// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/spins.h"

#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <vector>

#include "orchestrator/supervisor/time/vdso.h"
#include "raft/random.h"

namespace supervisor {
namespace {

// The registers, and the memory that the next instruction uses.
struct State {
  std::uint64_t address = 0;
  std::uint64_t hash = 0;
  friend auto operator<=>(const State&, const State&) = default;
};

// Nothing if the next instruction must not be single-stepped.
std::optional<State> state_of(const Tracee& tracee, const Filter& filter) {
  const Caller caller(tracee.tid());
  const cpu::Registers registers = tracee.registers();
  const std::uint64_t pc = cpu::position_in(registers).pc;
  constexpr std::size_t kMaxInstructionBytes = 15;
  std::array<char, kMaxInstructionBytes> code{};
  const iovec part = remote_part(pc, code.size());
  const std::optional<cpu::Step> next =
      cpu::next_step(registers, {code.data(), caller.read({&part, 1}, code.data(), code.size())});
  if (!next || (next->is_syscall && filter.rule_of(cpu::call_in(registers)) != nullptr))
    return std::nullopt;
  if (!next->operand) return State{pc, next->hash};
  return State{pc, raft::mix(next->hash) ^ caller.load<std::uint64_t>(*next->operand).value_or(0)};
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
  const std::string vectors = cpu::read_vector_registers(tracee.tid());
  const std::optional<std::size_t> equal = follow(tracee, filter, cycle);
  if (!equal || (cycle.size() - *equal) * kStatesPerCounted > cycle.size()) return std::nullopt;
  if (equal != cycle.size()) return Cycle{cycle.size(), false};
  if (cpu::read_vector_registers(tracee.tid()) != vectors ||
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

Parked park(Tracee& tracee, const seccomp_data& last_call, std::optional<std::size_t> cycle) {
  Parked parked{cpu::outside_call(tracee.registers()), cpu::read_vector_registers(tracee.tid()),
                cycle};
  seccomp_data call = cpu::call_in(parked.registers);
  call.instruction_pointer = last_call.instruction_pointer;
  call.nr = cpu::syscall_number(kVdsoSyscall);
  call.args[0] = static_cast<std::uint64_t>(VdsoRequest::parked);
  tracee.set_registers(cpu::before_call(parked.registers, call));
  return parked;
}

void unpark(Tracee& tracee, const Parked& parked) {
  tracee.set_registers(parked.registers);
  cpu::restore_vector_registers(tracee.tid(), parked.vector_registers);
}

}  // namespace supervisor
