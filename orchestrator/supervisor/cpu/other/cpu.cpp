// SPDX-License-Identifier: Apache-2.0
// A processor without a port. squall still runs servers in real time, with disk faults.
#include "orchestrator/supervisor/cpu/cpu.h"

#include <stdexcept>

#include <seccomp.h>

namespace supervisor::cpu {
namespace {

[[noreturn]] void unsupported() {
  throw std::logic_error("squall has no port to this processor");
}

}  // namespace

bool is_supported() {
  return false;
}

int syscall_number(const char* name) {
  return ::seccomp_syscall_resolve_name(name);
}

std::uint64_t syscall_instruction_bytes() {
  unsupported();
}

std::optional<std::size_t> find_syscall_instruction(std::string_view /*code*/) {
  unsupported();
}

Registers read_registers(pid_t /*thread*/) {
  unsupported();
}

void write_registers(pid_t /*thread*/, const Registers& /*registers*/) {
  unsupported();
}

std::string read_vector_registers(pid_t /*thread*/) {
  unsupported();
}

void restore_vector_registers(pid_t /*thread*/, const std::string& /*bytes*/) {
  unsupported();
}

Position position_in(const Registers& /*registers*/) {
  unsupported();
}

void set_stack_pointer(Registers& /*registers*/, std::uint64_t /*sp*/) {
  unsupported();
}

seccomp_data call_in(const Registers& /*registers*/) {
  unsupported();
}

Registers outside_call(Registers /*registers*/) {
  unsupported();
}

Registers before_call(Registers /*registers*/, const seccomp_data& /*call*/) {
  unsupported();
}

Registers after_call(Registers /*registers*/, const seccomp_data& /*call*/,
                     std::int64_t /*result*/) {
  unsupported();
}

std::int64_t result_in(const Registers& /*registers*/) {
  unsupported();
}

bool is_entering_syscall(const Caller& /*caller*/, const Registers& /*registers*/) {
  unsupported();
}

std::uint64_t pc_in_stopped_call(const seccomp_data& /*call*/) {
  unsupported();
}

std::optional<Step> next_step(const Registers& /*registers*/, std::string_view /*code*/) {
  unsupported();
}

std::optional<int> deliver_signal(pid_t /*thread*/, int /*signal*/,
                                  const IsSpurious& /*is_spurious*/) {
  unsupported();
}

const VdsoCode& vdso_code() {
  unsupported();
}

std::string function_jump(std::uint64_t /*from*/, std::uint64_t /*to*/) {
  unsupported();
}

std::string_view counter_name() {
  unsupported();
}

std::optional<std::vector<CounterSite>> find_counter_sites(std::string_view /*elf*/) {
  unsupported();
}

std::uint64_t jump_reach() {
  unsupported();
}

Trampolines trampolines_for(std::span<const CounterSite> /*sites*/, const CounterPatch& /*patch*/) {
  unsupported();
}

void prepare_program(pid_t /*thread*/) {
  unsupported();
}

std::uint64_t visible_features(std::uint64_t /*type*/, std::uint64_t /*value*/) {
  unsupported();
}

void hide_random_instructions(const Caller& /*caller*/, std::string_view /*libstdcxx*/) {
  unsupported();
}

bool patch_go_runtime(const ProcessCode& /*code*/, std::uint64_t /*vdso_code_at*/) {
  unsupported();
}

std::optional<Position> caller_of(const GoFrame& /*frame*/, const ReadWord& /*read_word*/) {
  unsupported();
}

}  // namespace supervisor::cpu
